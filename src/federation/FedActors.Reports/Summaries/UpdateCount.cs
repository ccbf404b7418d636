namespace FedActors.Reports.Summaries;

/// <summary>A round's updates as every screen counts them. A late update answers no task of this round.</summary>
/// <param name="Own">The updates that answer this round's tasks.</param>
/// <param name="Carried">The late updates of earlier rounds.</param>
internal readonly record struct UpdateCount(int Own, int Carried, int Asked)
{
    /// <summary>The updates for a table's cell, such as <c>4+1</c>.</summary>
    public string Cell => Carried > 0 ? $"{Own}+{Carried}" : $"{Own}";

    /// <summary>The updates and tasks for a line of progress, such as <c>4+1/5</c>.</summary>
    public string Fraction => $"{Cell}/{Asked}";

    public string Describe() => $"{Figures.Count(Own, "update")} of {Asked}{(Carried > 0 ? $", plus {Carried} late" : "")}";
}
