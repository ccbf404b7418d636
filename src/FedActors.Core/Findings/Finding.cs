namespace FedActors.Core.Findings;

/// <summary>
/// A warning about a run, with its facts. One rule raises each kind and one sentence renders it, for <c>run</c>,
/// <c>simulate</c> and clusters alike.
/// </summary>
/// <remarks>
/// Each <c>Finding.*.cs</c> file holds one subject. To add a warning about a trained model, choose a file that has a list of
/// rules. Declare the record, its rule and its name in JSON there, and add the rule to the list. The terminal, the JSON, the
/// report, the dashboard and the library then show it, for every kind of model.
/// </remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "is", IgnoreUnrecognizedTypeDiscriminators = true)]
internal partial record Finding
{
    /// <summary>Stands for a kind that a seed node of a newer release has sent.</summary>
    [JsonConstructor]
    internal Finding()
    {
    }

    /// <summary>Applies every rule to a run's model, whichever way it was fitted.</summary>
    public static Finding[] FindAll(ModelEvidence evidence) =>
    [
        .. CheckEnding(evidence),
        .. CheckCoverage(evidence),
        .. evidence.OnData,
        .. CheckSites(evidence),
        .. LabelLeak.Find(evidence),
        .. CheckSiteModels(evidence),
        .. CheckScores(evidence),
        .. CheckTraining(evidence),
    ];

    /// <summary>Returns the warnings in order. The findings on units, of which each column has its own, become one.</summary>
    public static IEnumerable<string> DescribeAll(IReadOnlyList<Finding> findings) => findings
        .Select(finding => finding is OtherUnits ? OtherUnits.DescribeColumns(findings.OfType<OtherUnits>()) : finding.Describe())
        .Distinct();

    /// <summary>Returns the warning, which starts in lower case and ends with a full stop.</summary>
    public virtual string Describe() =>
        "the seed node has a warning that this release cannot show. Read it on the dashboard, or upgrade FedActors here.";
}
