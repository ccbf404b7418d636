namespace FedActors.Data.Tables.Columns;

/// <summary>What would show that a suspected column holds categories.</summary>
internal enum Clearance
{
    /// <summary>Other sites have the same values.</summary>
    Recurrence,

    /// <summary>A few values are much more frequent than the rest, and they are the same ones at other sites.</summary>
    SameFrequencies,

    /// <summary>Only a setting can. Sites may share patients, or all number theirs from 1.</summary>
    Declaration,
}

/// <summary>Why a column's values may stand for people.</summary>
/// <param name="Evidence">A clause that quotes no value, because it leaves the site.</param>
internal sealed record Suspicion(string Evidence, Clearance Clearance = Clearance.Declaration)
{
    /// <summary>Returns the reason for <see cref="ColumnProfile.PassedOver"/>.</summary>
    public string Explain(ColumnKind kind) => $"it may identify people, because {Evidence} "
        + $"(if not, list it in the site's data.csv.{(kind == ColumnKind.Number ? "numeric" : "categorical")})";
}
