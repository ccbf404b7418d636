namespace FedActors.Data.Schemas;

/// <summary>
/// How the rows of every centre's table become examples, whatever their order, separators and spelling: columns by name, kinds, categories, classes, scales,
/// and what stands for missing values. It belongs to the run and travels with its model.
/// </summary>
[JsonConverter(typeof(SchemaConverter))]
internal sealed record Schema
{
    /// <summary>The columns that become features, in the order of the features; one or more, but for <see cref="Picture"/>.</summary>
    public required IReadOnlyList<SchemaColumn> Columns { get; init; }

    public required SchemaLabel Label { get; init; }

    /// <summary>What a picture is like where examples are pictures and have no columns; null for tables.</summary>
    public PictureShape? Picture { get; init; }

    /// <summary>Columns that are known and not learnt from, such as names and numbers of patients.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>
    /// The words and numbers that stand for a missing value in tables of which nobody says it: beside the usual ones, or instead of them where the empty text is among them; none for
    /// the usual ones.
    /// </summary>
    public IReadOnlyList<string> MissingWords { get; init; } = [];

    /// <summary>Whether it says only what is predicted, and leaves the columns to the sites.</summary>
    public bool IsPart => Columns.Count == 0 && Picture is null;

    /// <summary>Whether it says by which means and deviations numbers are scaled; not so where a person has written columns only.</summary>
    public bool IsScaled => !IsPart && Columns.All(column => column.HasCategories || column is not { Mean: 0, Deviation: 1 });

    /// <summary>Features per example.</summary>
    public int FeatureCount => Picture?.Length ?? Columns.Sum(column => column.Width);

    /// <summary>Outputs of a model that tells the classes apart, or 1 for a number.</summary>
    public int OutputCount => Math.Max(1, Label.Classes.Count);

    /// <summary>A name for each feature: the column's, and for a category <c>column=value</c>.</summary>
    public IReadOnlyList<string> FeatureNames => [.. Columns.SelectMany(column =>
        column.HasCategories ? column.Categories.Select(value => $"{column.Name}={value}") : [column.Name])];

    /// <summary>The same with columns in the order of their names, so that it is one however a file has them.</summary>
    public Schema ByName() => this with { Columns = [.. Columns.OrderBy(column => Wording.Key(column.Name), StringComparer.Ordinal)] };

    /// <summary>What contradicts itself, as a sentence; null where nothing does.</summary>
    public string? Validate()
    {
        if (Picture is not null && (Columns.Count > 0 || !Label.IsClass))
        {
            return $"it has pictures and {(Columns.Count > 0 ? "columns" : "no classes")}; pictures have classes and nothing else.";
        }

        var names = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string name in Columns.Select(column => column.Name).Append(Label.Name).Concat(Ignored))
        {
            if (!names.TryAdd(Wording.Key(name), name))
            {
                return $"\"{name}\" and \"{names[Wording.Key(name)]}\" name the same column.";
            }
        }

        return Columns.Select(FlawOf).FirstOrDefault(flaw => flaw is not null) ?? FlawOf(Label);
    }

    /// <summary>The schema itself, or an error that says what contradicts itself.</summary>
    /// <exception cref="MalformedInputException">It contradicts itself.</exception>
    public Schema Validated(string source) => Validate() is { } flaw ? throw new MalformedInputException(source, $"the schema is wrong: {flaw}") : this;

    private static string? FlawOf(SchemaColumn column)
    {
        string? scale = ScaleFlaw(column.Name, column.Mean, column.Deviation);
        return scale is not null ? scale
            : column.HasCategories && column.Categories.Count == 0 ? $"column \"{column.Name}\" is a category and has no values."
            : !column.HasCategories && column.Categories.Count > 0 ? $"column \"{column.Name}\" has values and is no category."
            : column.Kind == ColumnKind.YesNo && column.Categories.Count != 2 ? $"column \"{column.Name}\" is yes or no and has {column.Categories.Count} values."
            : Twice(column.Categories) is { } value ? $"column \"{column.Name}\" has the value \"{value}\" twice."
            : column.FillCategory is { } fill && !column.Categories.Contains(fill) ? $"column \"{column.Name}\" is filled with \"{fill}\", which is none of its values."
            : column.OtherCategory is { } other && !column.Categories.Contains(other) ? $"column \"{column.Name}\" has other = \"{other}\", which is none of its values."
            : column.FillNumber is { } number && !double.IsFinite(number) ? $"column \"{column.Name}\" is filled with {number}."
            : null;
    }

    private static string? FlawOf(SchemaLabel label) =>
        ScaleFlaw(label.Name, label.Mean, label.Deviation)
        ?? (label.Classes.Count == 1 ? $"\"{label.Name}\" has one class; two or more are needed to tell apart." : null)
        ?? (Twice(label.Classes) is { } value ? $"\"{label.Name}\" has the class \"{value}\" twice." : null);

    private static string? ScaleFlaw(string name, double mean, double deviation) =>
        double.IsFinite(mean) && double.IsFinite(deviation) && deviation > 0 ? null
        : $"column \"{name}\" has mean {mean} and deviation {deviation}; wanted are a finite mean and a positive deviation.";

    private static string? Twice(IReadOnlyList<string> values) =>
        values.GroupBy(Wording.Key, StringComparer.Ordinal).FirstOrDefault(same => same.Count() > 1)?.Last();
}
