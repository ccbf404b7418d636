using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Columns;

/// <summary>Recognises identifier columns by their names. <see cref="PersonCodes"/> needs no name.</summary>
internal static partial class Identifiers
{
    private const int RowsOfEachMax = 10, RowsOfOneMax = 20, ValuesMax = 20, WordMax = 4, GroupsMax = 10;

    private static readonly HashSet<string> Words =
    [
        "identifier", "uuid", "guid", "mrn", "ssn", "key", "nr", "no", "number", "num", "contract", "account", "invoice", "serial", "vertrag", "konto", "beleg", "auftrag", "phone", "telephone", "telefon", "tel",
        "fax", "iban",
    ];

    private static readonly HashSet<string> Quantities =
    [
        "amount", "amt", "balance", "value", "total", "sum", "limit", "price", "cost", "fee", "income", "revenue", "volume", "size",
        "count", "days", "duration", "betrag", "saldo", "summe", "wert",
    ];

    private static readonly HashSet<string> Times =
        ["t", "time", "timestamp", "date", "minute", "hour", "day", "week", "month", "year", "period", "step", "cycle"];

    private static readonly HashSet<string> Postcodes = ["zip", "zipcode", "postal", "postcode", "plz"];

    private static readonly HashSet<string> Places =
    [
        "country", "state", "province", "region", "county", "district", "area", "zone", "city", "town", "suburb", "station",
        "hospital", "clinic", "ward", "department", "branch", "store", "shop", "plant", "land", "ort", "stadt", "abteilung",
    ];

    /// <summary>Whether the column's name says that it holds places or parts of an organisation, as clinic_name does.</summary>
    public static bool NamesPlace(string column)
    {
        string[] words = [.. WordsOf(InnerCapital().Replace(column, " ")).Where(word => word is not ("name" or "code" or "id"))];
        string last = words.LastOrDefault("").TrimEnd('名', '称');
        return Places.Contains(last) || Postcodes.Contains(last) || last is [.., '省' or '市' or '区' or '域' or '店'];
    }

    /// <summary>Whether the column's name suggests an identifier, such as account_no, but not account_balance.</summary>
    public static bool Names(string column) => !NamesQuantity(WordsOf(column)) && !WordsOf(column).Any(Postcodes.Contains)
        && (NamesCodes(column) || WordsOf(column).Any(IsIdentifierWord) || NamesKey(column));

    /// <summary>Whether the column's name ends like that of a key, as case_no and orderID do.</summary>
    public static bool NamesKey(string column) => WordsOf(column)[^1] is "id" or "pid" or "no" or "nr" or "nbr" or "key"
        || column is [.., '号' or '號']
        || column is [.., 'I', 'd'] || (column is [.., var before, 'I', 'D'] && !char.IsUpper(before));

    /// <summary>Whether the column's name says that its numbers are amounts, times or postcodes.</summary>
    public static bool NamesMeasurement(string column) =>
        WordsOf(InnerCapital().Replace(column, " ")) is var words
        && (NamesQuantity(words) || words.Any(word => Times.Contains(word) || Postcodes.Contains(word)));

    /// <summary>
    /// Whether the column's name suggests that it holds codes instead of measurements. If so, a text value among the numbers is
    /// treated as another code, not as an error.
    /// </summary>
    public static bool NamesCodes(string column) =>
        WordsOf(column).Any(word => word is "id" or "ids" or "code" or "codes" || Postcodes.Contains(word));

    /// <summary>
    /// Whether the column's name suggests that it identifies a person, such as patient_id or the German Kundennummer (customer
    /// number). Names such as patient_age or number_of_patients do not.
    /// </summary>
    public static bool NamesWhose(string column)
    {
        // A numeric column with a plural name, such as the German "Kunden" (customers) or "Mitarbeiter" (employees), holds
        // counts, not identifiers.
        string letters = LettersOf(column);
        return Personal().IsMatch(letters) || (Whose().IsMatch(letters) && letters is not ("mitarbeiter" or "kunder") && !letters.EndsWith("en", StringComparison.Ordinal));
    }

    /// <summary>Whether the name can only mean a person, as patient does. A client or a customer can be a company.</summary>
    public static bool NamesPerson(string column) =>
        NamesWhose(column) && Whose().Match(LettersOf(column)).Groups["person"].Success;

    /// <summary>Returns what an identifier's heading says about it. Those of staff, such as doctor_id, say nothing.</summary>
    public static SubjectSign FindSubjectSign(string column)
    {
        string letters = LettersOf(column);
        Match whose = Whose().Match(letters);
        if (whose.Groups["noun"].Success || whose.Groups["member"].Success || letters is "mrn" or "ssn" or "pseudonym")
        {
            return SubjectSign.Named;
        }

        bool namesSubject = Personal().Match(letters).Groups["subject"].Success;
        return whose.Success || namesSubject || letters is "id" or "pid" ? SubjectSign.Likely : SubjectSign.None;
    }

    /// <summary>
    /// Whether a column's levels identify individuals. Such levels must not be disclosed, even if there are only a few.
    /// </summary>
    public static bool TellWhose(string column, IReadOnlyCollection<CategoryCount> values)
    {
        string letters = LettersOf(column);
        (Match personal, Match whose) = (Personal().Match(letters), Whose().Match(letters));
        if ((personal.Groups["contact"].Success || whose.Groups["noun"].Value == letters) && AreGroups(letters, values))
        {
            return false;
        }

        if (personal.Success)
        {
            // In a contact column (such as phone or email), short values or just two levels usually indicate only whether
            // contact details exist. In a name column, the values are personal names even if there are only two levels.
            return personal.Groups["contact"].Success
                ? values.Any(value => value.Value.Length > WordMax) && (values.Count != 2 || values.Any(value => value.Value.Any(letter => letter == '@' || char.IsAsciiDigit(letter))))
                : values.Any(value => Wording.YesOrNo(value.Value) is null);
        }

        // A client or a customer can be a company, but a patient is always a person.
        return whose.Success && (whose.Groups["person"].Success || !AreFrequentCodes(values))
            && (values.Count > ValuesMax || values.All(value => value.Value.Length > 2 && value.Value.Any(char.IsAsciiDigit))
            || (whose.Groups["patient"].Success && values.Any(value => value.Value.ContainsAny(' ', ','))));
    }

    /// <summary>
    /// Whether a few frequent levels describe kinds of people, as "day case" and "tier1" do. A few people can also have many
    /// rows each, so levels that are written like serial numbers, addresses or full names do not count.
    /// </summary>
    private static bool AreGroups(string noun, IReadOnlyCollection<CategoryCount> values) =>
        AreFewAndFrequent(values)
        && !values.Any(value => SerialOrAddress().IsMatch(value.Value))
        && (!values.Any(value => FullName().IsMatch(value.Value))
            || values.Any(value => value.Value.Contains(noun, StringComparison.OrdinalIgnoreCase)));

    /// <summary>
    /// Whether a few codes, such as C01 to C05 under client_id, each cover many rows. Names and addresses are not codes.
    /// </summary>
    public static bool AreFrequentCodes(IReadOnlyCollection<CategoryCount> values) =>
        values.Count > 0 && AreFewAndFrequent(values)
        && values.All(value => value.Count >= RowsOfEachMax && !value.Value.Contains('@') && !FullName().IsMatch(value.Value)
            && value.Value.Any(char.IsAsciiDigit));

    private static bool AreFewAndFrequent(IReadOnlyCollection<CategoryCount> values) =>
        values.Count <= GroupsMax && values.Sum(value => value.Count) >= values.Count * RowsOfOneMax;

    [GeneratedRegex(@"(?<=\p{Ll})(?=\p{Lu})")]
    private static partial Regex InnerCapital();

    [GeneratedRegex("@|[0-9]{3}|0[0-9]")]
    private static partial Regex SerialOrAddress();

    [GeneratedRegex(@"^\p{Lu}.*[ ,]\p{Lu}\p{L}")]
    private static partial Regex FullName();

    private static bool IsIdentifierWord(string word) => Words.Contains(word) || word.EndsWith("nr", StringComparison.Ordinal)
        || word.EndsWith("nummer", StringComparison.Ordinal) || word.EndsWith("number", StringComparison.Ordinal);

    // Counts have names such as number_of_steps or num_reads. In the singular, as in num_client, "num" means an identifier.
    private static bool NamesQuantity(string[] words) =>
        Quantities.Contains(words[^1]) || words is ["number" or "num" or "no" or "nr", "of", _, ..] or ["num", .., [.., 's']];

    private static string LettersOf(string column) => string.Concat(Wording.Key(column).Where(char.IsLetter));

    private static string[] WordsOf(string column) => Wording.Key(column).Split(' ', '.', '#');

    // Column names such as "visit" or "stay" count as identifiers only with a suffix such as "id", because otherwise they may
    // be durations.
    [GeneratedRegex("^((?<noun>((?<person>(?<patient>patient|pat|paciente|paziente|pacjent)|subject|proband|participant|person)"
        + "|customer|kunde|client|klient|employee|mitarbeiter|student|user|cliente)(en|in|innen|n|r)?)"
        + "(id|identifier|nr|nbr|no|num|number|nummer|code|key|uuid)?"
        + "|((?<member>member|mitglied|mitglieds|insured|versicherten|personal)|dossier|case|fall|encounter|visit|stay|hadm)"
        + "(id|identifier|nr|nbr|no|num|number|nummer|code|key|uuid))$")]
    private static partial Regex Whose();

    [GeneratedRegex("^((?<subject>patienten|patient|kunden|customer|client|person|employee|student|user)(name|fullname)"
        + "|.*(surname|lastname|firstname|vorname|nachname|familienname)"
        + "|familyname|fullname|prénom|prenom|apellidos?|cognome|nazwisko|iban|ssn|mrn"
        + "|(?<contact>e?mail(address|adresse)?|phone|telephone|telefon|mobile))$")]
    private static partial Regex Personal();
}
