using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Columns;

/// <summary>Knows columns that measure nothing but say whose a row is, or of what: by their names, and by values that are numbers of persons or things.</summary>
internal static partial class Identifiers
{
    private const int RowsOfEachMax = 10, RowsOfOneMax = 20, ValuesMax = 20, WordMax = 4;

    private static readonly HashSet<string> Words =
    [
        "identifier", "uuid", "guid", "mrn", "ssn", "key", "nr", "no", "number", "num", "contract", "account", "invoice", "serial", "vertrag", "konto", "beleg", "auftrag", "phone", "telephone", "telefon", "tel",
        "fax", "iban",
    ];

    public static bool Names(string column) => NamesCodes(column) || WordsOf(column).Any(word => Words.Contains(word)
        || word.EndsWith("nr", StringComparison.Ordinal) || word.EndsWith("nummer", StringComparison.Ordinal) || word.EndsWith("number", StringComparison.Ordinal))
        || column.EndsWith("Id", StringComparison.Ordinal) || column.EndsWith("ID", StringComparison.Ordinal);

    /// <summary>Whether numbers in such a column measure nothing: a word among them is then one more code, and no mistake.</summary>
    public static bool NamesCodes(string column) => WordsOf(column).Any(word => word is "id" or "ids" or "code" or "codes" or "zip" or "zipcode" or "postal" or "postcode" or "plz");

    /// <summary>Whether a column is called as a person, such as patient_id or Kundennummer. The age of a patient and the number of patients are not.</summary>
    public static bool NamesWhose(string column)
    {
        // Numbers called Kunden or Mitarbeiter count them.
        string letters = LettersOf(column);
        return Personal().IsMatch(letters) || (Whose().IsMatch(letters) && letters is not ("mitarbeiter" or "kunder") && !letters.EndsWith("en", StringComparison.Ordinal));
    }

    /// <summary>Whether words say whose a row is, so that they are nobody else's business, however few they are.</summary>
    public static bool TellWhose(string column, IReadOnlyCollection<CategoryCount> values)
    {
        string letters = LettersOf(column);
        if (Personal().Match(letters) is { Success: true } personal)
        {
            // Two words, or short ones, only say whether there is a telephone; two names are names.
            return personal.Groups["contact"].Success
                ? values.Any(value => value.Value.Length > WordMax) && (values.Count != 2 || values.Any(value => value.Value.Any(letter => letter == '@' || char.IsAsciiDigit(letter))))
                : values.Any(value => Wording.YesOrNo(value.Value) is null);
        }

        return Whose().Match(letters) is { Success: true } whose && (values.Count > ValuesMax || values.All(value => value.Value.Length > 2 && value.Value.Any(char.IsAsciiDigit))
            || (whose.Groups["patient"].Success && values.Any(value => value.Value.ContainsAny(' ', ','))));
    }

    /// <summary>Whether values such as P00017 stand in a few rows each, as those of patients who come again do. A diagnosis has a number, too, but some are frequent.</summary>
    public static bool AreNumbers(IReadOnlyCollection<CategoryCount> values, long rows) =>
        rows < values.Count * RowsOfEachMax && values.All(value => value.Count < RowsOfOneMax && value.Value.Any(char.IsAsciiDigit));

    private static string LettersOf(string column) => string.Concat(Wording.Key(column).Where(char.IsLetter));

    private static string[] WordsOf(string column) => Wording.Key(column).Split(' ', '.', '#');

    // A visit or a stay without "id" may be measured in days.
    [GeneratedRegex("^(((?<patient>patient|pat|paciente|paziente|pacjent)|subject|proband|participant|person|customer|kunde|client|klient|employee|mitarbeiter|student|user|cliente)(en|in|innen|n|r)?(id|identifier|nr|no|num|number|nummer|code|key|uuid)?"
        + "|(member|mitglied|mitglieds|insured|versicherten|personal|dossier|case|fall|encounter|visit|stay|hadm)(id|identifier|nr|no|num|number|nummer|code|key|uuid))$")]
    private static partial Regex Whose();

    [GeneratedRegex("^((patienten|patient|kunden|customer|client|person|employee|student|user)(name|lastname|firstname|fullname)|surname|familyname|lastname|firstname|fullname|vorname|nachname|familienname|prénom|prenom|apellidos?|cognome|nazwisko|iban|ssn|mrn"
        + "|(?<contact>e?mail(address|adresse)?|phone|telephone|telefon|mobile))$")]
    private static partial Regex Personal();
}
