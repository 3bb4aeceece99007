// The exports of other programs for which usual names alone would choose wrongly.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace trifecta {

// It replaces the usual id if whole records are kept.
inline constexpr std::string_view kOwnKeyName = "objectID";

// Values in lower case, between bars.
inline constexpr std::string_view kUsualDraftStates = "|draft|archived|unlisted|false|0|-1|'-1|";

struct KnownExport {
  // A record is a draft if the column has one of these values.
  struct State {
    std::string_view column{}, drafts = kUsualDraftStates;
  };

  std::string_view name;
  std::array<std::string_view, 5> headers;  // that identify it together
  std::string_view text{}, details{}, separator{};
  bool has_weights = false;  // a column "weight" may rank; in a shop it is that of the parcel
  std::array<State, 3> states{};
  // The column in which a variant names its product, as "id:ID" or by the column "SKU".
  std::string_view parent{};
  std::string_view store{};        // the column that is filled in the rows of translations
  bool has_bare_variants = false;  // a row without a text is a variant, even with an id of its own
};

inline constexpr std::array<KnownExport::State, 3> kMagentoStates = {
    {{"product_online", "|0|2|"}, {"visibility", "|not visible individually|"}}};
// In Shopify's JSON, in place of the columns "Variant SKU" and "Variant Price".
inline constexpr std::string_view kVariantSkusPath = "variants.sku",
                                  kVariantPricesPath = "variants.price";

// The first that matches counts.
// clang-format off
inline constexpr KnownExport kKnownExports[] = {
    {.name = "Shopify", .headers{"URL handle", "Title"}, .separator = ",", .has_weights = true,
     .states{{{"Status"}, {"Published on online store"}}}},
    {.name = "Shopify", .headers{"Handle", "Title"}, .details = "Variant SKU", .separator = ",",
     .has_weights = true, .states{{{"Status"}, {"Published"}, {"Published on online store"}}}},
    {.name = "WooCommerce", .headers{"Name", "Regular price"}, .text = "Name", .separator = ",",
     .states{{{"Published"}, {"Visibility in catalog", "|hidden|"}}}, .parent = "Parent"},
    {.name = "WooCommerce", .headers{"ID", "Type", "SKU", "Name", "Tags"}, .text = "Name",
     .separator = ",", .has_weights = true, .states{{{"Published"}, {"Visibility in catalog", "|hidden|"}}}, .parent = "Parent"},
    {.name = "WooCommerce", .headers{"name", "regular_price", "catalog_visibility"}, .text = "name",
     .states{{{"status", "|draft|pending|private|trash|"}, {"catalog_visibility", "|hidden|"}}}},
    {.name = "Magento", .headers{"sku", "name", "product_type"}, .text = "name",
     .states = kMagentoStates, .store = "store_view_code"},
    {.name = "Magento", .headers{"sku", "name", "attribute_set_code"}, .text = "name",
     .states = kMagentoStates, .store = "store_view_code"},
    {.name = "Magento", .headers{"sku", "name", "store_view_code"}, .text = "name",
     .states = kMagentoStates, .store = "store_view_code"},
    {.name = "Magento", .headers{"sku", "name", "product_online"}, .text = "name",
     .states = kMagentoStates},
    {.name = "Magento", .headers{"sku", "name", "attribute_set_id", "type_id"}, .text = "name",
     .states{{{"status", "|2|"}, {"visibility", "|1|"}}}},
    {.name = "PrestaShop", .headers{"Name *", "Active (0/1)"}, .text = "Name *",
     .details = "Reference #", .states{{{"Active (0/1)"}}}},
    {.name = "Vendure", .headers{"name", "slug", "sku", "optionValues"}, .text = "name",
     .has_bare_variants = true},
    {.name = "Algolia", .headers{kOwnKeyName}, .has_weights = true},
    {.name = "GeoJSON", .headers{"geometry", "properties.name"}, .text = "properties.name",
     .has_weights = true},
};
// clang-format on

// `has` says whether the input has a column or member of that name. Null if it is no known export.
const KnownExport* FindKnownExport(const auto& has) {
  const auto* const found = std::ranges::find_if(kKnownExports, [&has](const KnownExport& one) {
    return std::ranges::all_of(one.headers,
                               [&has](auto name) { return name.empty() || has(name); });
  });
  return found == std::end(kKnownExports) ? nullptr : found;
}

}  // namespace trifecta
