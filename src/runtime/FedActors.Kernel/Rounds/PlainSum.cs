namespace FedActors.Core.Rounds;

/// <summary>Sums updates without protecting them: they arrive unmasked and are added to a <see cref="ModelSum"/>.</summary>
internal sealed class PlainSum : ISumProtocol
{
    public static PlainSum Instance { get; } = new();

    public string? ValidateCohort(int cohort, double clipNorm) => null;

    public RoundPlan Plan(RoundPlan plain, double clipNorm, Func<ClientId, Capabilities?>? capabilitiesOf) => plain;

    public ISumSteps CreateSteps(RoundMachine round) => new Steps(round);

    public ISumWork CreateWork(SumPorts ports) => new Work(ports.Ranges);

    private sealed class Steps(RoundMachine round) : ISumSteps
    {
        public void Close() => round.MakeModel();
    }

    private sealed class Work(IRangeRunner? ranges) : ISumWork
    {
        // One thread adds fewer values than this in about the time that it takes to wake another and to wait for it.
        private const int SharedValuesMin = 1 << 18;

        private ModelSum? _sum;

        private IRangeRunner? Ranges => _sum!.Dimension < SharedValuesMin ? null : ranges;

        public bool IsIntact => _sum!.IsIntact;

        public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
        {
            _sum?.Reset(attempt.Scale);
            _sum ??= new ModelSum(dimension, attempt.Scale) { Buffers = buffers };
        }

        public string? Add(FoldOrder order, IUpdateSource body) =>
            (order.IsRegion ? _sum!.Add(body, order.Weight, Ranges) : _sum!.Fold(body, order.Weight, Ranges)).Refusal;

        public IClosedSum Total() => _sum!;
    }
}
