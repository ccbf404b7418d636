namespace FedActors.Data.Schemas;

/// <summary>The column that a model predicts.</summary>
/// <param name="Name">The name that the run uses for the label column.</param>
internal sealed record SchemaLabel(string Name)
{
    /// <summary>The name of the label of a model that predicts no column, such as an autoencoder.</summary>
    public const string AbsentName = "(no label)";

    public bool IsAbsent => Name == AbsentName;

    /// <summary>The class names, by class index; empty for regression.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>Whether the classes mean "no" and "yes", in any spelling.</summary>
    public bool IsYesNo { get; init; }

    /// <summary>The finite value that is subtracted from a regression target before training.</summary>
    public double Mean { get; init; }

    /// <summary>The positive, finite value by which the centred target is divided.</summary>
    public double Deviation { get; init; } = 1;

    /// <summary>
    /// The classes at this site that are missing from the run's schema because they are too rare to disclose. Rows with these
    /// classes are skipped. The list never leaves the site.
    /// </summary>
    public IReadOnlyList<string> RareClasses { get; init; } = [];

    /// <summary>The class that stands for those which this site withholds; null if it withholds none.</summary>
    public string? OtherClass { get; init; }

    /// <summary>The unit of a study's numbers, which its model stores beside the schema; otherwise null.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether the label is a class instead of a number.</summary>
    public bool IsClass => Classes.Count > 0;

    /// <summary>
    /// Returns the label as a schema column, for parsing its cells. Classes named "no" and "yes" also match 0 and 1.
    /// </summary>
    internal SchemaColumn AsColumn() => new(Name, !IsClass ? ColumnKind.Number : IsYesNo || Wording.AreYesNo(Classes) ? ColumnKind.YesNo : ColumnKind.Category)
    {
        Categories = Classes, OtherCategory = OtherClass, Mean = Mean, Deviation = Deviation,
    };
}
