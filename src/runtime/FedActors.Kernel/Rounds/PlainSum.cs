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
        private ModelSum? _sum;

        public bool IsIntact => _sum!.IsIntact;

        public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
        {
            _sum?.Reset(attempt.Scale);
            _sum ??= new ModelSum(dimension, attempt.Scale) { Buffers = buffers };
        }

        public string? Add(FoldOrder order, IUpdateSource body) =>
            (order.IsRegion ? _sum!.Add(body, order.Weight, ranges) : _sum!.Fold(body, order.Weight, ranges)).Refusal;

        public IClosedSum Total() => _sum!;
    }
}
