namespace FedActors.Core.Rounds;

/// <summary>Sums updates without protecting them: they arrive unmasked and are added to a <see cref="ModelSum"/>.</summary>
internal sealed class PlainSum : ISumProtocol
{
    public static PlainSum Instance { get; } = new();

    public string? ValidateCohort(int cohort, double clipNorm) => null;

    public RoundPlan Plan(RoundPlan plain, double clipNorm, bool carriesMetrics) => plain;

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

        // Values up to this size share a word with their fractions. The whole multiples of it are summed apart.
        private const double SplitAt = 1024;

        private ModelSum? _sum;

        // The limit on values if the sum itself accepts larger ones.
        private float? _valueMax;

        private IRangeRunner? Ranges => _sum!.Dimension < SharedValuesMin ? null : ranges;

        public bool IsIntact => _sum!.IsIntact;

        public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
        {
            FixedPointScale scale = attempt.Scale;
            _valueMax = attempt.SplitsLargeValues ? scale.ValueMax : null;
            if (attempt.SplitsLargeValues)
            {
                // A unit that suits the largest values would round the model's small ones away.
                scale = FixedPointScale.For(SplitAt, scale.WeightMax, scale.WeightTotalMax)
                    .WithNumbers(scale.Numbers, scale.NumberMax);
                buffers = [new TensorShape("all", [dimension - scale.Numbers], Offset: 0, dimension - scale.Numbers)];
            }

            _sum?.Reset(scale);
            _sum ??= new ModelSum(dimension, scale);
            _sum.Buffers = buffers;
        }

        public string? Add(FoldOrder order, IUpdateSource body)
        {
            if (_valueMax is { } limit && ValueLimit.FindLargest(body) is var largest && largest > limit)
            {
                return $"A value of the update is {largest:R} in magnitude, but most sites stay far below the limit of "
                    + $"{limit:R}. If such values are sound, raise run.update-value-max. Otherwise lower the learning rate.";
            }

            return (order.IsRegion ? _sum!.Add(body, order.Weight, Ranges) : _sum!.Fold(body, order.Weight, Ranges)).Refusal;
        }

        public IClosedSum Total() => _sum!;
    }
}
