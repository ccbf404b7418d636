namespace FedActors.Data.Tables.Options;

/// <summary>What a person says about a table; whatever is left open is found in the file itself.</summary>
internal sealed record TableOptions
{
    /// <summary>The column to predict; null where nobody has said.</summary>
    public string? Label { get; init; }

    /// <summary>Whether the label is a number to predict and no class.</summary>
    public bool IsRegression { get; init; }

    /// <summary>The column that says who a row belongs to; it is no feature.</summary>
    public string? Key { get; init; }

    /// <summary>The column whose equal values keep rows together when some are set apart for testing; it is no feature.</summary>
    public string? Group { get; init; }

    /// <summary>Those of <see cref="Key"/> and <see cref="Group"/> that are named.</summary>
    public IEnumerable<string> Owners() => new[] { Key, Group }.OfType<string>();

    /// <summary>Columns that are categories, whatever their values look like.</summary>
    public IReadOnlyList<string> Categorical { get; init; } = [];

    /// <summary>Columns that are numbers, although their values look like codes.</summary>
    public IReadOnlyList<string> Numeric { get; init; } = [];

    /// <summary>
    /// The columns that a study names. They identify the sheet and the header line, and their numbers stay numbers even if they look
    /// like codes. It is no setting.
    /// </summary>
    public IReadOnlyList<string> Analysed { get; init; } = [];

    /// <summary>The values of categories or of the label where they are declared, by column; of the others, those of the table.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Categories { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>Those of <see cref="Ignored"/> that only this run leaves out.</summary>
    public IReadOnlyList<string> Unused { get; init; } = [];

    /// <summary>The character between fields; null to find it.</summary>
    public char? Delimiter { get; init; }

    /// <summary>The character before the decimals, a point or a comma; null to find it.</summary>
    public char? Decimal { get; init; }

    /// <summary>Whether the first line holds the names of the columns; null to find out.</summary>
    public bool? HasHeader { get; init; }

    /// <summary>The words and numbers that stand for a missing value beside the usual ones, or instead of them where the empty text is among them; null for none.</summary>
    public IReadOnlyList<string>? MissingWords { get; init; }

    public MissingValues MissingValues { get; init; }

    /// <summary>Whether 01/02/2024 is the first of February or the second of January; null to find out.</summary>
    public DateOrder? Dates { get; init; }

    /// <summary>The name of the text's encoding, such as windows-1250; null to find it.</summary>
    public string? Encoding { get; init; }

    /// <summary>The sheet of a workbook; null for the first that has the column to predict.</summary>
    public string? Sheet { get; init; }

    /// <summary>What this table calls otherwise than the run, columns and values.</summary>
    public IReadOnlyList<Spelling> Spellings { get; init; } = [];

    /// <summary>Opens a snapshot of the file at a path, as a stream that can seek; null to open the file itself. It is no setting.</summary>
    public Func<string, Stream>? OpenFile { get; init; }

    /// <summary>The same with what a schema says of missing values, where nobody says it of this table.</summary>
    public TableOptions By(Schema schema) => MissingWords is null && schema.MissingWords.Count > 0 ? this with { MissingWords = schema.MissingWords } : this;

    /// <summary>What the run calls a column of this table.</summary>
    public string SpelledColumn(string name) => Spelled(name, spelling => spelling.Column is null);

    /// <summary>What the run calls a value of this table.</summary>
    /// <param name="column">The column that has it, as the run calls it.</param>
    public string SpelledValue(string value, string column) =>
        Spelled(value, spelling => spelling.Column is null || Wording.Key(spelling.Column) == Wording.Key(column));

    /// <summary>What stands for a cell that is no number, such as 0 for a dash; null where nobody has said it.</summary>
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
        return Spellings.FirstOrDefault(spelling => Wording.Key(spelling.From) == key && counts(spelling))?.To ?? word;
    }
}
