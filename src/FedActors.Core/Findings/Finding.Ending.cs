namespace FedActors.Core.Findings;

// Findings on how a run has ended.
[JsonDerivedType(typeof(PartialResult), "partial-result")]
internal partial record Finding
{
    private static IEnumerable<Finding> CheckEnding(ModelEvidence evidence) => [.. PartialResult.Find(evidence)];

    /// <summary>The bound on waiting or spent unmaskings ended the run before its work was done.</summary>
    public sealed record PartialResult(
        [property: JsonConverter(typeof(RecordConverters.Word<RunEndReason>))] RunEndReason Cause, int Rounds) : Note
    {
        public static IEnumerable<Finding> Find(ModelEvidence evidence)
        {
            if (evidence is { PartialCause: { } cause, Last: { } last })
            {
                yield return new PartialResult(cause, last.Round.Value);
            }
        }

        public override string Describe()
        {
            bool isSpent = Cause == RunEndReason.UnmaskingsSpent;
            return $"this is a partial result: the run ended after round {Rounds}, because "
                + (isSpent ? "the sites would unmask no further sum." : "it stopped waiting for absent sites.");
        }
    }
}
