namespace FedActors.Core.Findings;

// Findings on how a run has ended.
[JsonDerivedType(typeof(PartialResult), "partial-result")]
internal abstract partial record Finding
{
    /// <summary>The bound on waiting or spent unmaskings ended the run before its work was done.</summary>
    /// <param name="Cause">Either wait-expired or unmaskings-spent.</param>
    public sealed record PartialResult(string Cause, int Rounds) : Finding
    {
        public static Finding[] Collect(RunEndReason? reason, int rounds) =>
            reason is { } cause && cause.IsCutShort() && rounds > 0 ? [new PartialResult(RunFilter.WordFor(cause), rounds)] : [];

        public override string Describe()
        {
            bool isSpent = Cause == RunFilter.WordFor(RunEndReason.UnmaskingsSpent);
            return $"this is a partial result: the run ended after round {Rounds}, because "
                + (isSpent ? "the sites would unmask no further sum." : "it stopped waiting for absent sites.");
        }
    }
}
