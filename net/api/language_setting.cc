#include "net/api/language_setting.h"

#include <algorithm>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr std::string_view kLanguageCodes =
    "aa ab ae af ak am an ar as av ay az ba be bg bh bi bm bn bo br bs ca ce ch co cr cs cu cv "
    "cy da de dv dz ee el en eo es et eu fa ff fi fj fo fr fy ga gd gl gn gu gv ha he hi ho hr "
    "ht hu hy hz ia id ie ig ii ik io is it iu ja jv ka kg ki kj kk kl km kn ko kr ks ku kv kw "
    "ky la lb lg li ln lo lt lu lv mg mh mi mk ml mn mr ms mt my na nb nd ne ng nl nn no nr nv "
    "ny oc oj om or os pa pi pl ps pt qu rm rn ro ru rw sa sc sd se sg si sk sl sm sn so sq sr "
    "ss st su sv sw ta te tg th ti tk tl tn to tr ts tt tw ty ug uk ur uz ve vi vo wa wo xh yi "
    "yo za zh zu ";

// Names, countries and withdrawn codes that people write in place of a code.
constexpr std::pair<std::string_view, std::string_view> kMistakenLanguages[] = {
    {"arabic", "ar"}, {"chinese", "zh"}, {"cn", "zh"},      {"english", "en"},  {"french", "fr"},
    {"german", "de"}, {"hebrew", "he"},  {"iw", "he"},      {"japanese", "ja"}, {"jp", "ja"},
    {"korean", "ko"}, {"russian", "ru"}, {"spanish", "es"}, {"thai", "th"}};

}  // namespace

std::vector<std::string> LanguageCodes() {
  std::vector<std::string> codes;
  for (size_t at = 0; at < kLanguageCodes.size(); at += 3)
    codes.emplace_back(kLanguageCodes.substr(at, 2));
  return codes;
}

Status CheckLanguageSetting(std::string_view text) {
  const std::vector<std::string> codes = LanguageCodes();
  if (std::ranges::count(codes, text) > 0) return Status::Ok();
  std::string meant = LowerCase(Trim(text.substr(0, text.find_first_of("-_"))));
  for (const auto& [mistake, code] : kMistakenLanguages) {
    if (meant == mistake) meant = code;
  }
  return InvalidArgument(StrCat("expected an ISO 639-1 code of two lowercase letters",
                                std::ranges::count(codes, meant) > 0
                                    ? StrCat("; write \"", meant, '"')
                                    : R"(, such as "de" or "zh")"));
}

}  // namespace trifecta::net
