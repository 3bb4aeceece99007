// The exports of other programs for which usual names alone would choose wrongly.
#pragma once

#include <array>
#include <string_view>

namespace trifecta::net {

struct KnownExport {
  std::string_view name;
  std::array<std::string_view, 5> headers;  // that identify it together
  std::string_view id{};                    // replaces the usual one if whole records are kept
  std::string_view text{}, details{}, separator{};
  bool has_weights = false;  // a column "weight" may rank; in a shop it is that of the parcel
  // A row is a draft if one of these columns has one of kDraftStates.
  std::array<std::string_view, 3> states{};
  // The column in which a variant names its product, as "id:ID" or by the column "SKU".
  std::string_view parent{};
  bool has_bare_variants = false;  // a row without a text is a variant, even with an id of its own
};

inline constexpr std::string_view kDraftStates[] = {"draft", "archived", "unlisted", "false",
                                                    "0",     "-1",       "'-1"};

// The first that matches counts.
// clang-format off
inline constexpr KnownExport kKnownExports[] = {
    {.name = "Shopify", .headers{"URL handle", "Title"}, .separator = ",", .has_weights = true,
     .states{"Status", "Published on online store"}},
    {.name = "Shopify", .headers{"Handle", "Title"}, .details = "Variant SKU", .separator = ",",
     .has_weights = true, .states{"Status", "Published", "Published on online store"}},
    {.name = "WooCommerce", .headers{"Name", "Regular price"}, .text = "Name", .separator = ",",
     .states{"Published"}, .parent = "Parent"},
    {.name = "WooCommerce", .headers{"ID", "Type", "SKU", "Name", "Tags"}, .text = "Name",
     .separator = ",", .has_weights = true, .states{"Published"}, .parent = "Parent"},
    {.name = "Magento", .headers{"sku", "name", "product_type"}, .text = "name"},
    {.name = "Magento", .headers{"sku", "name", "attribute_set_code"}, .text = "name"},
    {.name = "PrestaShop", .headers{"Name *", "Active (0/1)"}, .text = "Name *",
     .details = "Reference #", .states{"Active (0/1)"}},
    {.name = "Vendure", .headers{"name", "slug", "sku", "optionValues"}, .text = "name",
     .has_bare_variants = true},
    {.name = "Algolia", .headers{"objectID"}, .id = "objectID", .has_weights = true},
    {.name = "GeoJSON", .headers{"geometry", "properties.name"}, .text = "properties.name",
     .has_weights = true},
};
// clang-format on

}  // namespace trifecta::net
