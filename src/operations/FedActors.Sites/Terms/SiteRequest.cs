namespace FedActors.Sites.Terms;

/// <summary>
/// A run's description combined with the run's effect on one site. A manual approval applies to exactly this request.
/// </summary>
/// <param name="DataSet">The name of the site's data set; <see cref="DefaultDataSet"/> for its <c>data</c> section.</param>
/// <param name="Allowed">The metrics that the site's policy allows it to disclose in addition to updates.</param>
internal sealed record SiteRequest(string Federation, RunDescription Description, string DataSet, int CellMin, SiteMetrics Allowed)
{
    public const string DefaultDataSet = DataSetRules.DefaultName;

    /// <summary>The column to predict; null if the data are not a table.</summary>
    public string? Label { get; init; }

    /// <summary>The columns other than the label that the run may use; null if the data are not a table.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>
    /// The number of rows that the run currently selects; null if unknown. New rows do not require a new approval.
    /// </summary>
    public long? Rows { get; init; }

    /// <summary>The details of the analyses; null for a training run.</summary>
    public StudyRequest? Study { get; init; }

    /// <summary>The earlier questions whose rows differ by few from this run's; null if there are none.</summary>
    public IReadOnlyList<string>? CloseTo { get; init; }

    /// <summary>Null unless the site would run code that the run brings.</summary>
    public CodeRequest? Code { get; init; }

    /// <summary>The statement of a run's <c>person-privacy</c> at this site; null for other runs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Guarantee { get; init; }

    /// <summary>The fewest colluders for which this site sizes the noise of <c>person-privacy</c>; null for other runs.</summary>
    public int? Colluders { get; init; }

    /// <summary>Whether a masked private run may do without this site. An approval without this does not cover that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RevealsNoisySums { get; init; }

    /// <summary>Returns a copy without the fields that may change while an approval remains valid.</summary>
    public SiteRequest Lasting() =>
        this with { Rows = null, CloseTo = null, Guarantee = null, Colluders = null, Study = Study?.Lasting(),
            Code = Code is null ? null : new(Code.Digest) };

    /// <summary>Returns the digest that an approval is bound to.</summary>
    public Sha256Digest Digest() =>
        Sha256Digest.Of(JsonSerializer.SerializeToUtf8Bytes(Lasting(), AgreementJson.Default.SiteRequest));
}
