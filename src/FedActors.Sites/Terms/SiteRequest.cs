namespace FedActors.Sites.Terms;

/// <summary>A run's description together with what it means at one site. A person approves exactly this.</summary>
/// <param name="DataSet">The name of the site's data set; <see cref="DefaultDataSet"/> for its <c>data</c> section.</param>
/// <param name="Allowed">What the site's policy lets leave beside updates.</param>
internal sealed record SiteRequest(string Federation, RunDescription Description, string DataSet, int CellMin, SiteMetrics Allowed)
{
    public const string DefaultDataSet = DataSetRules.DefaultName;

    /// <summary>The column to predict; null if the data are no table.</summary>
    public string? Label { get; init; }

    /// <summary>The other columns that the run may use; null if the data are no table.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>How many rows the run selects at present; null if that is not known. New rows need no new approval.</summary>
    public long? Rows { get; init; }

    /// <summary>Null if the run trains.</summary>
    public StudyRequest? Study { get; init; }

    /// <summary>Without what may change while an approval lasts.</summary>
    public SiteRequest Lasting() => this with { Rows = null, Study = Study?.Lasting() };

    /// <summary>What an approval is bound to.</summary>
    public Sha256Digest Digest() =>
        Sha256Digest.Of(JsonSerializer.SerializeToUtf8Bytes(Lasting(), AgreementJson.Default.SiteRequest));
}
