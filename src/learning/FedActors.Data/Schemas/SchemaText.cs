namespace FedActors.Data.Schemas;

/// <summary>The serialised form of a schema, as used in JSON and in configuration files.</summary>
internal sealed record SchemaText(string Label)
{
    /// <summary>The columns; null if the run file gives only the label.</summary>
    public IReadOnlyList<SchemaColumnText>? Columns { get; init; }

    /// <summary>The channels, height and width of images; null for tables.</summary>
    public IReadOnlyList<int>? Picture { get; init; }

    /// <summary>The classes; null for regression.</summary>
    public IReadOnlyList<string>? Classes { get; init; }

    public bool YesNo { get; init; }

    public double Mean { get; init; }

    /// <summary>The standard deviation of the label; null means 1.</summary>
    public double? Deviation { get; init; }

    public IReadOnlyList<string>? Ignored { get; init; }

    /// <summary>The missing-value markers; null to use only the built-in markers.</summary>
    public IReadOnlyList<string>? MissingWords { get; init; }

    public IReadOnlyDictionary<string, string>? Derived { get; init; }

    public ScarceValues? Scarce { get; init; }

    public bool Uncounted { get; init; }

    public static SchemaText Of(Schema schema) => new(schema.Label.Name)
    {
        Columns = schema.Picture is null ? [.. schema.Columns.Select(SchemaColumnText.Of)] : null,
        Picture = schema.Picture?.ToArray(),
        Derived = schema.Derived,
        Scarce = schema.Scarce,
        Uncounted = schema.IsUncounted,
        Classes = schema.Label.IsClass ? schema.Label.Classes : null,
        YesNo = schema.Label.IsYesNo,
        Mean = schema.Label.Mean,
        Deviation = schema.Label.Deviation == 1 ? null : schema.Label.Deviation,
        Ignored = schema.Ignored.Count == 0 ? null : schema.Ignored,
        MissingWords = schema.MissingWords.Count == 0 ? null : schema.MissingWords,
    };

    public Schema ToSchema() => new()
    {
        Label = new SchemaLabel(Label) { Classes = Classes ?? [], IsYesNo = YesNo, Mean = Mean, Deviation = Deviation ?? 1 },
        Columns = [.. (Columns ?? []).Select(column => column.ToColumn())],
        Picture = Picture is null ? null : Picture.All(size => size is > 0 and <= 100_000) && PictureShape.Of(Picture) is { } shape ? shape
            : throw new JsonException(
                $"\"picture\" is [{InvariantText.Join(", ", Picture)}]; expected [channels, height, width], "
                + "for example [3, 32, 32]."),
        Ignored = Ignored ?? [],
        Derived = Derived,
        Scarce = Scarce,
        IsUncounted = Uncounted,
        MissingWords = MissingWords ?? [],
    };
}

internal sealed record SchemaColumnText(string Name, string Kind)
{
    public IReadOnlyList<string>? Values { get; init; }

    public double Mean { get; init; }

    /// <summary>The standard deviation; null means 1.</summary>
    public double? Deviation { get; init; }

    /// <summary>The unit that follows each number in the files; null for none.</summary>
    public string? Unit { get; init; }

    /// <summary>The maximum magnitude of a scaled number; null for no limit.</summary>
    public double? Limit { get; init; }

    /// <summary>The number or level that replaces a missing value; null for none.</summary>
    public JsonElement? Missing { get; init; }

    /// <summary>The catch-all level for values that the schema does not list; null for none.</summary>
    public string? Other { get; init; }

    public VectorSlot? Slot { get; init; }

    public bool LocalTime { get; init; }

    public static SchemaColumnText Of(SchemaColumn column) => new(column.Name, NameOf(column.Kind))
    {
        Values = column.HasCategories ? column.Categories : null,
        Mean = column.Mean,
        Deviation = column is { Deviation: 1, IsRaw: false } ? null : column.Deviation,
        Limit = column.Limit,
        Unit = column.Unit,
        Slot = column.Slot,
        LocalTime = column.IsLocalTime,
        Other = column.OtherCategory,
        Missing = column.FillCategory is { } word ? JsonSerializer.SerializeToElement(word, SchemaJsonContext.Default.String)
            : column.FillNumber is { } number ? JsonSerializer.SerializeToElement(number, SchemaJsonContext.Default.Double) : null,
    };

    public SchemaColumn ToColumn() => new(Name, KindOf(Kind))
    {
        Categories = Values ?? [],
        Mean = Mean,
        Deviation = Deviation ?? 1,
        IsRaw = Mean == 0 && Deviation == 1,
        Unit = Unit,
        Slot = Slot,
        IsLocalTime = LocalTime,
        OtherCategory = Other,
        Limit = Limit is null or > 0 ? Limit : throw new JsonException(
            $"column \"{Name}\" sets \"limit\" to {Limit}; expected a number above 0."),
        FillCategory = Missing is { ValueKind: JsonValueKind.String } word ? word.GetString() : null,
        FillNumber = Missing is { ValueKind: JsonValueKind.Number } number ? number.GetDouble() : null,
    };

    private static string NameOf(ColumnKind kind) => kind == ColumnKind.YesNo ? "yes-no" : kind.ToString().ToLowerInvariant();

    private static ColumnKind KindOf(string kind) => kind switch
    {
        "number" => ColumnKind.Number,
        "category" => ColumnKind.Category,
        "yes-no" => ColumnKind.YesNo,
        "date" => ColumnKind.Date,
        _ => throw new JsonException($"a column's kind is \"{kind}\"; expected number, category, yes-no or date."),
    };
}
