namespace FedActors.Data.Tables.Options;

/// <summary>The user's settings for a table. Unset options are detected from the file.</summary>
internal sealed record TableOptions
{
    public static IReadOnlyDictionary<string, IReadOnlyList<string>> NoValues { get; } =
        new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The column to predict; null if it is not set.</summary>
    public string? Label { get; init; }

    /// <summary>Whether the label is a number instead of a class.</summary>
    public bool IsRegression { get; init; }

    /// <summary>The column that assigns each row to a site. It is not a feature.</summary>
    public string? Key { get; init; }

    /// <summary>
    /// The grouping column. Rows with the same value in this column all go to the training set or all go to the test set. The
    /// column is not used as a feature.
    /// </summary>
    public string? Group { get; init; }

    /// <summary>
    /// Returns the column names given by <see cref="Key"/> and <see cref="Group"/>, omitting any that is not set.
    /// </summary>
    public IEnumerable<string> Owners() => new[] { Key, Group }.OfType<string>();

    /// <summary>The stored kinds, and the features that the owner of the rows has stated.</summary>
    public ColumnTable Columns { get; init; } = ColumnTable.None;

    /// <summary>Columns to treat as categories, whatever their values look like.</summary>
    public IReadOnlyList<string> Categorical { get; init; } = [];

    /// <summary>Columns to treat as numbers, even if their values look like codes.</summary>
    public IReadOnlyList<string> Numeric { get; init; } = [];

    /// <summary>Columns that no weak guess skips. That allows none of their values to leave a site.</summary>
    public IReadOnlyList<string> Recurring { get; init; } = [];

    /// <summary>Columns in which numbers such as -999 are measurements, and not codes for a missing value.</summary>
    public IReadOnlyList<string> ConfirmedValues { get; init; } = [];

    /// <summary>Columns whose unit is right, although their values are far from those of other sites or of training.</summary>
    public IReadOnlyList<string> ConfirmedUnits { get; init; } = [];

    /// <summary>Whether the label is coded as at the other sites, even if the model predicts its opposite here.</summary>
    public bool ConfirmedLabel { get; init; }

    /// <summary>Whether equal rows are different cases, even if the table looks appended to itself.</summary>
    public bool ConfirmedCopies { get; init; }

    /// <summary>For each long list, the values that <c>init</c> has also found in another site's file.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> SharedValues { get; init; } = NoValues;

    /// <summary>
    /// Returns what is already public of a column. It is null in one process, where the rows belong to the run's author and no
    /// list needs an allowance. This property is not a configuration setting.
    /// </summary>
    public Func<string, PublicColumn>? FindPublic { get; init; }

    /// <summary>The guards of derived columns that copy the values of a list. This property is not a setting.</summary>
    public IReadOnlyList<(string Column, ListGuard Guard)> Copies { get; init; } = [];

    /// <summary>
    /// The columns that a study uses. Their names help to locate the worksheet and the header line, and their values are read
    /// as numbers even if they look like codes. This property is not a configuration setting.
    /// </summary>
    public IReadOnlyList<string> Analysed { get; init; } = [];

    /// <summary>The columns that a study uses as categories. This property is not a configuration setting.</summary>
    public IReadOnlyList<string> Factors { get; init; } = [];

    /// <summary>The columns in <c>data.columns</c>, which are never skipped.</summary>
    public IReadOnlyList<string> Named { get; init; } = [];

    /// <summary>The type of each column of a query's result; null for a file.</summary>
    public IReadOnlyList<StoredType>? StoredTypes { get; init; }

    /// <summary>The columns of a program's rows; null for any other source.</summary>
    public IReadOnlyList<SuppliedColumn>? Supplied { get; init; }

    /// <summary>The number of non-empty rows at the end that are not data; null to detect them.</summary>
    public int? FooterRows { get; init; }

    /// <summary>
    /// The declared levels of categorical columns and of the label, keyed by column name. Other columns use the levels found in
    /// the table.
    /// </summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Categories { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>The columns in <see cref="Ignored"/> that are excluded for this run only, not by the site's settings.</summary>
    public IReadOnlyList<string> Unused { get; init; } = [];

    /// <summary>The field delimiter; null to detect it.</summary>
    public char? Delimiter { get; init; }

    /// <summary>The decimal separator, a point or a comma; null to detect it.</summary>
    public char? Decimal { get; init; }

    /// <summary>Whether the first line holds the column names; null to detect it.</summary>
    public bool? HasHeader { get; init; }

    /// <summary>
    /// Additional missing-value markers; null for none. If the list contains the empty string, it replaces the built-in
    /// markers.
    /// </summary>
    public IReadOnlyList<string>? MissingWords { get; init; }

    public MissingValues MissingValues { get; init; }

    /// <summary>Whether 01/02/2024 is 1 February or 2 January; null to detect it.</summary>
    public DateOrder? Dates { get; init; }

    /// <summary>The name of the text encoding, such as windows-1252; null for UTF-8. A byte order mark overrides it.</summary>
    public string? Encoding { get; init; }

    /// <summary>The worksheet to read; null to use the first worksheet that has the label column.</summary>
    public string? Sheet { get; init; }

    /// <summary>Maps this table's column names and values to the run's spellings.</summary>
    public IReadOnlyList<Spelling> Spellings { get; init; } = [];

    /// <summary>The <c>data.derive</c> of a command that reads a table outside a run.</summary>
    public IReadOnlyDictionary<string, string>? Conversions { get; init; }

    public bool Converts(string column) => Conversions?.Keys.Any(name => Wording.Key(name) == Wording.Key(column)) == true;

    /// <summary>
    /// A function that opens a seekable snapshot of the file at a given path; null to open the file directly. This property is
    /// not a configuration setting.
    /// </summary>
    public Func<string, Stream>? OpenFile { get; init; }

    /// <summary>Keeps what is parsed for later runs; may be null. This property is not a configuration setting.</summary>
    public CachedFile? Cache { get; init; }

    /// <summary>
    /// Returns these options with the schema's missing-value markers applied, unless markers are already configured for the
    /// table.
    /// </summary>
    public TableOptions By(Schema schema) => MissingWords is null && schema.MissingWords.Count > 0 ? this with { MissingWords = schema.MissingWords } : this;

    /// <summary>Returns a column's <see cref="SharedValues"/>, or null if <c>init</c> has found no long list in it.</summary>
    public IReadOnlyList<string>? FindShared(string column) =>
        SharedValues.FirstOrDefault(list => Wording.Key(list.Key) == Wording.Key(column)).Value;

    /// <summary>Returns the answers that matter when sites are compared, without a site's name; null for none.</summary>
    public Confirmation[]? ListConfirmations()
    {
        Confirmation[] ofLabel = ConfirmedLabel ? [new(Site: null, Column: null)] : [];
        IEnumerable<string> offered = ConfirmedUnits.ExceptBy(Ignored.Concat(Owners()).Select(Wording.Key), Wording.Key);
        Confirmation[] all = [.. ofLabel, .. offered.Select(column => new Confirmation(Site: null, column))];
        return all is [] ? null : all;
    }

    public bool ConfirmsValues(string column) => ConfirmedValues.Any(name => Wording.Key(name) == Wording.Key(column));

    public ListGuard? FindCopied(string column) =>
        Copies.LastOrDefault(copy => Wording.Key(copy.Column) == Wording.Key(column)).Guard;

    /// <summary>Returns the name that the run uses for a column of this table.</summary>
    public string SpelledColumn(string name) => Spelled(name, spelling => spelling.Column is null);

    /// <summary>Converts a value in this table to the spelling that the run uses.</summary>
    /// <param name="column">The name that the run uses for the column that contains the value.</param>
    public string SpelledValue(string value, string column) =>
        Spelled(value, spelling => spelling.Column is null || Wording.Key(spelling.Column) == Wording.Key(column));

    /// <summary>
    /// Returns the number that the configured value mappings substitute for a cell, such as 0 for a dash, or null if no mapping
    /// applies.
    /// </summary>
    public string? SpelledNumber(ReadOnlySpan<char> cell, string column)
    {
        NumberSigns signs = NumberSigns.None;
        return Spellings.Count > 0 && SpelledValue(cell.ToString(), column) is var meant && NumberText.TryRead(meant, '.', out _, ref signs) ? meant : null;
    }

    private string Spelled(string word, Func<Spelling, bool> counts)
    {
        if (Spellings.Count == 0)
        {
            return word;
        }

        string key = Wording.Key(word);
        Spelling? first = Spellings.FirstOrDefault(spelling => Wording.Key(spelling.From) == key && counts(spelling));

        // An exact entry wins, so that levels such as the genotypes AA and Aa can get different names.
        return first is null ? word
            : (Spellings.FirstOrDefault(spelling => spelling.From == word && spelling.Column == first.Column) ?? first).To;
    }
}
