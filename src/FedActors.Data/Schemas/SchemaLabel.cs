namespace FedActors.Data.Schemas;

/// <summary>The column that a model predicts.</summary>
/// <param name="Name">As the run calls it.</param>
internal sealed record SchemaLabel(string Name)
{
    /// <summary>The classes in the order of their numbers; empty where a number is predicted.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>Whether the classes are no and yes, in whichever words.</summary>
    public bool IsYesNo { get; init; }

    /// <summary>What is subtracted from a number before it is learnt, finite.</summary>
    public double Mean { get; init; }

    /// <summary>What it is then divided by, positive and finite.</summary>
    public double Deviation { get; init; } = 1;

    /// <summary>Classes of one site that the run does not have because they are too rare to name. Their rows are left out. It stays at that site.</summary>
    public IReadOnlyList<string> RareClasses { get; init; } = [];

    /// <summary>Whether a class is predicted and no number.</summary>
    public bool IsClass => Classes.Count > 0;

    /// <summary>How its cells are read: as those of a column with the same values. A person who writes the classes no and yes need not say that they mean 0 and 1, too.</summary>
    internal SchemaColumn AsColumn() => new(Name, !IsClass ? ColumnKind.Number : IsYesNo || Wording.AreYesNo(Classes) ? ColumnKind.YesNo : ColumnKind.Category)
    {
        Categories = Classes, Mean = Mean, Deviation = Deviation,
    };
}
