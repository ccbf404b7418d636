namespace FedActors.Data.Tables.Columns;

/// <summary>Why a column's values may stand for people.</summary>
/// <param name="Evidence">A clause that quotes no value, because it leaves the site.</param>
/// <param name="IsWeak">Whether categories often look the same, as postcodes and numbered regions do.</param>
internal sealed record Suspicion(string Evidence, bool IsWeak = false)
{
    /// <summary>Returns the reason for <see cref="ColumnProfile.PassedOver"/>.</summary>
    public string Explain(ColumnKind kind) => $"it may identify people, because {Evidence} "
        + $"(if not, list it in the site's data.csv.{(kind == ColumnKind.Number ? "numeric" : "categorical")})";
}
