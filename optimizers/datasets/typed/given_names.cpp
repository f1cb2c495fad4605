#include "optimizers/datasets/typed/given_names.hpp"

#include <algorithm>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/typed/identifier_names.hpp"

namespace starling::optimizers {

namespace {

/// Each has a blank on both sides. Those that begin many names of places, such as Victoria, are
/// left out.
constexpr std::string_view titles_and_given_names =
    " aaron adam agnieszka ahmad ahmed aisha akira alain alexander ali alice amanda amara amina "
    "amit amy ana andrea andreas andrei andrew angela anita ann anna anne anthony antonio arjun "
    "arthur ashley ava ayse ayşe barbara ben benjamin betty bob brandon brenda brian camille "
    "carl carlos carmen carol carolyn catherine charles chiara chidi chloe christine "
    "christopher claire clara claudia cynthia daniel david deborah dennis diane diego dmitri "
    "donna dr edward elena elif elizabeth emily emma eric erik ethan eva fatima felix francesco "
    "francisco frank françois françoise frau gary george giovanni giulia giuseppe grace gregory "
    "greta hannah hans harry hassan heather helen helga henry herr hiroshi hugo hui hussein "
    "ibrahim ingrid irina isabel isabella isabelle ivan jack jacob jacques james jan jane janet "
    "jason javier jean jeffrey jennifer jeremy jessica jing joao joe john jonas jonathan jorge "
    "jose joseph joshua josé joyce joão juan julia julie justin jürgen karen karin karl "
    "katarzyna kate katherine kathleen keith kenji kenneth kevin kimberly klaus kofi krzysztof "
    "kwame kyle larry lars laura lauren layla lea leila lena leon liam linda lisa louis luc "
    "luca lucia lucy lucía luis lukas léa manuel marco margaret maria marie mark marta mary "
    "maría matthew max megan mehmet mei melissa mia michael michel michelle miguel mike ming "
    "miss mlle mme mohamed mohammed monika mr mrs ms muhammad mustafa nancy natalia nathalie "
    "nathan ngozi nicholas nicolas nicole nils nina noah olga oliver olivia omar pablo pamela "
    "patricia patrick paul paula pavel pedro peter petra philippe pierre piotr pooja priya prof "
    "rachel rahul raj ravi raymond rebecca renate richard robert roger ronald rosa ruth ryan "
    "sabine sam samantha samuel sandra sanjay sara sarah scott sean sergei sharon sofia sophia "
    "sophie sr sra stefan stephanie stephen steven susan sven sylvie takashi tatiana thomas tim "
    "timothy tom tomasz tyler ursula uwe vladimir wei william wolfgang yan yuki yusuf zeynep ";

}  // namespace

bool names_a_person(std::string_view text) {
  if (!looks_like_full_name(text)) return false;
  if (const auto comma = text.find(','); comma != std::string_view::npos)
    text.remove_prefix(comma + 1);
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  const auto first = in_small_letters(text.substr(0, text.find_first_of(" .-")));
  return titles_and_given_names.contains(' ' + first + ' ');
}

}  // namespace starling::optimizers
