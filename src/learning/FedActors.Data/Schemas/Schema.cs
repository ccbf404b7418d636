namespace FedActors.Data.Schemas;

/// <summary>
/// Defines how the rows of every site's table become examples, regardless of column order, delimiters and spelling. A schema
/// lists the columns with their kinds, levels and scaling, the classes, and the missing-value markers. Each run has one schema,
/// which is stored with the model.
/// </summary>
[JsonConverter(typeof(SchemaConverter))]
internal sealed record Schema
{
    /// <summary>The feature columns, in feature order. There is at least one, unless <see cref="Picture"/> is set.</summary>
    public required IReadOnlyList<SchemaColumn> Columns { get; init; }

    public required SchemaLabel Label { get; init; }

    /// <summary>The shape of the examples if they are images; null for tables.</summary>
    public PictureShape? Picture { get; init; }

    /// <summary>It is not serialised with the schema, because only an older model file lacks the full depth.</summary>
    public ImageDepth ImageDepth { get; init; }

    /// <summary>Known columns that are not used as features, such as patient names and identifiers.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>
    /// The missing-value markers for tables that do not configure their own. These markers supplement the built-in ones or, if
    /// the list contains the empty string, replace them.
    /// </summary>
    public IReadOnlyList<string> MissingWords { get; init; } = [];

    /// <summary>The run's <c>data.derive</c>, which predictions repeat; null if it has none.</summary>
    public IReadOnlyDictionary<string, string>? Derived { get; init; }

    /// <summary>Null if nothing is scarce, or if nobody has counted.</summary>
    public ScarceValues? Scarce { get; init; }

    /// <summary>
    /// Whether a run file has stated this schema in full, and the sites have yet to count the people behind its parts. The
    /// settings reader sets it for a new run.
    /// </summary>
    public bool IsUncounted { get; init; }

    /// <summary>
    /// If the schema has grown, the feature of the run's first schema that encoded each feature's value; otherwise null. It is
    /// not serialised.
    /// </summary>
    public int[]? FirstFeatures { get; init; }

    /// <summary>
    /// Whether the schema is partial: it specifies only the label, and the columns are determined from the sites' tables.
    /// </summary>
    public bool IsPart => Columns.Count == 0 && Picture is null;

    /// <summary>Whether the schema has means and standard deviations. A hand-written schema may list only the columns.</summary>
    public bool IsScaled =>
        !IsPart && Columns.All(column => column.HasCategories || column is not { Mean: 0, Deviation: 1, IsRaw: false });

    /// <summary>The number of features per example.</summary>
    public int FeatureCount => Picture?.Length ?? Columns.Sum(column => column.Width);

    /// <summary>The number of model outputs: one per class, or 1 for regression.</summary>
    public int OutputCount => Math.Max(1, Label.Classes.Count);

    /// <summary>The name of each feature: the column name, or <c>column=value</c> for a level of a category.</summary>
    public IReadOnlyList<string> FeatureNames => [.. Columns.SelectMany(column =>
        column.HasCategories ? column.Categories.Select(value => $"{column.Name}={value}") : [column.Name])];

    /// <summary>Returns the features of <see cref="ScarceInput"/>.</summary>
    public int[] ListScarceFeatures() => Array.ConvertAll(ScarceInput.List(this), input => input.Feature);

    /// <summary>Takes the scarce parts of an initial model, because its weights depend on them.</summary>
    public Schema Continue(Schema? trained) => this with { Scarce = trained?.Scarce ?? Scarce };

    public Schema Deriving(IReadOnlyDictionary<string, string>? derived) =>
        derived is null ? this : this with { Derived = derived };

    /// <summary>
    /// Returns the schema with its columns sorted by name, so that it does not depend on the column order of a file.
    /// </summary>
    public Schema ByName() => this with { Columns = [.. Columns.OrderBy(column => Wording.Key(column.Name), StringComparer.Ordinal)] };

    /// <summary>Returns the schema with its columns in the order of <c>data.column-order</c>, if that is set.</summary>
    /// <exception cref="MalformedInputException">The list does not name each feature column exactly once.</exception>
    public Schema InOrder(IReadOnlyList<string> order)
    {
        List<string> keys = [.. order.Select(Wording.Key)];
        string[] names = [.. Columns.Select(column => column.Name)], omitted = [.. names.ExceptBy(keys, Wording.Key)];
        string? flaw = order.Count == 0 ? null
            : Twice(order) is { } twice ? $"it lists \"{twice}\" twice."
            : order.ExceptBy(names.Select(Wording.Key), Wording.Key).FirstOrDefault() is { } unknown
                ? $"\"{unknown}\" is not a feature of this run; the features are {Quote.List(names)}. Correct the name. To "
                    + "use a constant or skipped column, declare the columns in data.schema."
            : omitted.Length > 0
                ? $"it omits {Quote.List(omitted)}. List every feature, or add the others to data.ignored." : null;
        return flaw is not null ? throw new MalformedInputException("data.column-order", flaw)
            : this with { Columns = [.. Columns.OrderBy(column => keys.IndexOf(Wording.Key(column.Name)))] };
    }

    /// <summary>Checks a schema whose order is already fixed against <c>data.column-order</c>.</summary>
    /// <exception cref="MalformedInputException">The orders differ.</exception>
    public void RequireOrder(IReadOnlyList<string> order)
    {
        if (!InOrder(order).Columns.SequenceEqual(Columns))
        {
            throw new MalformedInputException("data.column-order", "the run's schema (data.schema, or the one in model.from) has "
                + $"the order {Quote.List([.. Columns.Select(column => column.Name)])}. Remove this setting, or write that schema "
                + "or model file again in the new order.");
        }
    }

    /// <summary>Returns a description of the first inconsistency, or null if the schema is valid.</summary>
    public string? Validate()
    {
        if (Picture is not null && (Columns.Count > 0 || !Label.IsClass))
        {
            return $"it describes images but has {(Columns.Count > 0 ? "columns" : "no classes")}; a schema for images needs "
                + "classes and no columns.";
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

    /// <summary>Validates this schema and returns it.</summary>
    /// <exception cref="MalformedInputException">The schema is inconsistent.</exception>
    public Schema Validated(string source) => Validate() is { } flaw ? throw new MalformedInputException(source,
        $"the schema is invalid: {flaw}") : this;

    private static string? FlawOf(SchemaColumn column)
    {
        string? scale = ScaleFlaw(column.Name, column.Mean, column.Deviation);
        return scale is not null ? scale
            : column.HasCategories && column.Categories.Count == 0 ? $"column \"{column.Name}\" has the kind \"category\" but "
                + "lists no values."
            : !column.HasCategories && column.Categories.Count > 0 ? $"column \"{column.Name}\" lists values, which only the "
                + "kinds \"category\" and \"yes-no\" allow."
            : column.Kind == ColumnKind.YesNo && column.Categories.Count != 2 ? $"column \"{column.Name}\" has the kind "
                + $"\"yes-no\", which needs exactly 2 values, but it lists {column.Categories.Count}."
            : Twice(column.Categories) is { } value ? $"column \"{column.Name}\" lists the value \"{value}\" twice."
            : column.FillCategory is { } fill && !column.Categories.Contains(fill) ? $"column \"{column.Name}\" has the fill "
                + $"value \"{fill}\", which is not one of its values."
            : column.OtherCategory is { } other && !column.Categories.Contains(other) ? $"column \"{column.Name}\" sets "
                + $"\"other\" to \"{other}\", which is not one of the column's listed values."
            : column.FillNumber is { } number && !double.IsFinite(number) ? $"column \"{column.Name}\" has the fill value "
                + $"{number}, which is not finite."
            : null;
    }

    private static string? FlawOf(SchemaLabel label) =>
        ScaleFlaw(label.Name, label.Mean, label.Deviation)
        ?? (label.Classes.Count == 1 ? $"\"{label.Name}\" has one class; two or more are needed." : null)
        ?? (Twice(label.Classes) is { } value ? $"\"{label.Name}\" lists the class \"{value}\" twice." : null);

    private static string? ScaleFlaw(string name, double mean, double deviation) =>
        double.IsFinite(mean) && double.IsFinite(deviation) && deviation > 0 ? null
        : $"column \"{name}\" has mean {mean} and deviation {deviation}; expected a finite mean and a positive deviation.";

    private static string? Twice(IReadOnlyList<string> values) =>
        values.GroupBy(Wording.Key, StringComparer.Ordinal).FirstOrDefault(same => same.Count() > 1)?.Last();
}
