namespace FedActors.Federation.Tabular;

/// <summary>A site's classes and categories that the schema of a running training lacks.</summary>
/// <param name="NewWords">Those that the site discloses.</param>
internal sealed record WordOffer(IReadOnlyList<NewWord> NewWords)
{
    /// <summary>Whether the site withholds its words, because the run is masked and the site has not permitted growth.</summary>
    public bool LacksPermission { get; init; }

    /// <summary>Whether one of the words, which the site may withhold, is probably a misspelling of a known one.</summary>
    public bool SeemsMisspelt { get; init; }

    /// <summary>Whether the site withholds a class, because sites do not describe their tables in this run.</summary>
    public bool HasUndeclaredClass { get; init; }

    /// <summary>Whether the site has as many classes as the schema, but none in common with it.</summary>
    public bool ReplacesClasses { get; init; }

    /// <summary>Whether a person at the site has approved the run with its list of classes.</summary>
    public bool HasApprovedClasses { get; init; }

    [JsonIgnore]
    public bool IsEmpty => this is { NewWords: [], LacksPermission: false, HasUndeclaredClass: false };

    public static SchemaColumn? FindColumn(Schema schema, NewWord word) =>
        word.Column is null ? schema.Label.AsColumn() : schema.Columns.FirstOrDefault(column => column.Name == word.Column);

    /// <summary>Returns the known word of which an undeclared word is probably a misspelling, or null.</summary>
    public static string? FindOtherSpelling(Schema schema, NewWord word) => word.IsDeclared ? null
        : FindColumn(schema, word)!.Categories.FirstOrDefault(known => Wording.IsMisspelt(word.Word, known));

    /// <summary>Whether the schema reads a word as one of the column's categories, or as a missing value.</summary>
    public static bool IsKnown(SchemaColumn column, Schema schema, string word)
    {
        string key = CategoryKey.Of(word);
        return column.Categories.Concat(schema.MissingWords).Any(known => CategoryKey.Of(known) == key)
            || (column.Kind == ColumnKind.YesNo && schema.Picture is null && Wording.YesOrNo(word) is not null);
    }
}

/// <param name="Column">The schema's name for the category's column; null for a class.</param>
/// <param name="IsDeclared">Whether the site's settings list the word, which confirms its spelling.</param>
internal sealed record NewWord(string Word, string? Column = null, bool IsDeclared = false)
{
    public AddedWord AddIn(int round) => new(Word, round, Column);

    public override string ToString() => Column is null ? $"the class \"{Word}\"" : $"the category \"{Word}\" of \"{Column}\"";
}
