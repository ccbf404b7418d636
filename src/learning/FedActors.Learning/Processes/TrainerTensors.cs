using static FedActors.Learning.Processes.TrainerMessage;
using TensorPrimitives = System.Numerics.Tensors.TensorPrimitives;

namespace FedActors.Learning.Processes;

/// <summary>The tensors of a trainer's model, their roles, and the subset that the run exchanges.</summary>
internal sealed class TrainerTensors
{
    // Most large integer tensors are constants, such as attention masks, which must not multiply the size of an update.
    private const long AgreedValuesMin = 1 << 16;

    private readonly Dictionary<string, Tensor> _named = new(StringComparer.Ordinal);
    private Func<TrainerWorker, (Taken Text, float[] Numbers)>? _arrange;

    /// <exception cref="TrainerException">The tensors do not form a valid model.</exception>
    public TrainerTensors(Ready ready)
    {
        (All, Shape, HoldsRest) =
            ([.. ready.Parameters, .. ready.Others ?? []], ModelDescription.ShapeOf(ready), ready.Others is not null);
        foreach (Tensor tensor in All)
        {
            foreach (string name in tensor.Names)
            {
                _named.TryAdd(name, tensor);
            }
        }

        Empty = [.. (ready.Empty ?? []).Where(tensor => tensor.Values == 0).DistinctBy(tensor => tensor.Name)];
        Agreed = ChooseAgreed(ready.Others ?? [], valuesMax: Math.Max(AgreedValuesMin, Shape.Dimension));
    }

    public IReadOnlyList<Tensor> All { get; }

    /// <inheritdoc cref="Ready.Empty"/>
    public IReadOnlyList<Tensor> Empty { get; }

    /// <summary>The integer and boolean tensors that a new run exchanges, so that the sites' values reach the model.</summary>
    public IReadOnlySet<Tensor> Agreed { get; }

    /// <summary>The places of those <see cref="Agreed"/> tensors that this run exchanges.</summary>
    public IReadOnlyList<TensorShape> Integers { get; private set; } = [];

    /// <summary>The patterns of <c>training.parameters</c>.</summary>
    public IReadOnlyList<string> Patterns { get; set; } = [];

    /// <summary>The shape of the tensors that the run exchanges.</summary>
    public ModelShape Shape { get; private set; }

    /// <summary>
    /// Whether the trainer itself holds the tensors that are not exchanged, so that any tensor can be selected for exchange.
    /// </summary>
    public bool HoldsRest { get; }

    /// <summary>
    /// The first trainer process's response to the message that selects the exchanged tensors; null if the trainer's default
    /// selection is used.
    /// </summary>
    public Taken? Arranged { get; private set; }

    /// <summary>The tensors that are not exchanged.</summary>
    public IEnumerable<Tensor> Rest => All.Except(Shape.Tensors.Select(tensor => _named[tensor.Name]));

    /// <summary>Returns the tensor with the given name or alias, or null.</summary>
    public Tensor? Find(string name) => _named.GetValueOrDefault(name);

    public bool IsSelected(string name) => Patterns is [] || TensorPatterns.FitAny(Patterns, _named[name].Names);

    /// <summary>
    /// Selects the tensors to exchange. The selection applies to the first trainer process and to all that are started later.
    /// </summary>
    /// <param name="whole">
    /// The complete initial model, needed if the trainer does not store the non-exchanged tensors itself.
    /// </param>
    /// <returns>
    /// The trainer's values of the selected tensors; empty if the trainer does not store the non-exchanged tensors itself.
    /// </returns>
    public float[] Arrange(TrainerWorker first, ModelShape shape, Part part, ModelVector? whole = null)
    {
        (Shape, _arrange) = (shape, process => process.Arrange(part, whole is null ? default : whole.Values));
        Integers = [.. shape.Tensors.Where(place => Agreed.Contains(_named[place.Name]))];
        (Arranged, float[] values) = _arrange(first);
        return !HoldsRest || values.Length == shape.Dimension ? values : throw new TrainerException(
            $"the trainer sent {values.Length} values for tensors that have {shape.Dimension}", isOver: true)
        {
            Kind = TrainerFailure.Protocol,
        };
    }

    /// <summary>Configures a new process to train the same model as the first process.</summary>
    /// <exception cref="TrainerException">The process's frozen base model differs from that of the first process.</exception>
    public void Prepare(TrainerWorker process)
    {
        if (_arrange?.Invoke(process).Text is { } taken
            && (taken.FrozenDigest, taken.KeptDigest) != (Arranged!.FrozenDigest, Arranged.KeptDigest))
        {
            bool isFrozen = taken.FrozenDigest != Arranged.FrozenDigest;
            string flaw =
                $"{Describe(isFrozen)} differ between two runs of the script, so the sites would train different models. Load "
                + "these tensors from the same file every time, or initialise them with a fixed random seed";
            throw new TrainerException(flaw, isOver: true, told: flaw) { Kind = TrainerFailure.Model };
        }
    }

    /// <summary>Returns the names of the tensors with the "frozen" or "kept" role, for a message.</summary>
    public string Describe(bool isFrozen)
    {
        string[] names = [.. Rest.Where(tensor => (tensor.Role != Tensor.Kept) == isFrozen).Select(tensor => tensor.Name)];
        string what = isFrozen ? "the tensors of the frozen base" : "the integer or constant buffers";
        return $"{what} ({TensorPatterns.Some(names, 3)})";
    }

    /// <summary>
    /// Converts a trainer's result into an update: the change of each tensor, or the gradient including weight decay.
    /// </summary>
    /// <param name="answer">
    /// The trained model or, for a gradient task, the gradients of parameters and the values of buffers.
    /// </param>
    /// <returns>The name of the first tensor whose update is not finite; null if all are finite.</returns>
    public string? MakeUpdate(TrainingTask task, Trained trained, ReadOnlySpan<float> model, Span<float> answer)
    {
        HashSet<string> averaged = [.. task.Buffers?.Select(buffer => buffer.Name) ?? []];
        foreach (TensorShape place in Shape.Tensors)
        {
            Tensor tensor = _named[place.Name];
            Span<float> values = answer.Slice(place.Offset, place.Length);
            ReadOnlySpan<float> before = model.Slice(place.Offset, place.Length);
            bool isKept = tensor.Role == Tensor.Kept && !Agreed.Contains(tensor);
            if (isKept || (task.Local.GradientOnly && place.IsBuffer != averaged.Contains(place.Name)))
            {
                // Send zeros for this tensor. Otherwise, a seed node that does not recognise it as a buffer would treat its
                // change as a gradient.
                values.Clear();
            }
            else if (!task.Local.GradientOnly || place.IsBuffer)
            {
                Subtract(values, before, trained.Rounded?.GetValueOrDefault(tensor.Name));
            }
            else if (tensor.Role != Tensor.Frozen || values.ContainsAnyExcept(0f))
            {
                TensorPrimitives.MultiplyAdd(before, (float)task.Local.WeightDecay, values, values);
            }

            if (!TensorPrimitives.IsFiniteAll<float>(values))
            {
                return place.Name;
            }
        }

        return null;
    }

    /// <summary>Takes all averaged tensors, and the smallest of the others that fit into the limit together.</summary>
    private static HashSet<Tensor> ChooseAgreed(IEnumerable<Tensor> others, long valuesMax)
    {
        HashSet<Tensor> chosen = [];
        long values = 0;
        foreach (Tensor tensor in others.Where(each => each.Role == Tensor.Kept && IntegerTensor.IsInteger(each.IntegerType))
            .OrderBy(tensor => tensor.Values).ThenBy(tensor => tensor.Name, StringComparer.Ordinal))
        {
            values += tensor.Values;
            if (tensor.IsAveraged || values <= valuesMax)
            {
                chosen.Add(tensor);
            }
        }

        return chosen;
    }

    /// <summary>
    /// Subtracts the starting model from the trained values. If the trainer stores a tensor in 16 bits, the starting values are
    /// first rounded in the same way, so that the rounding error is not part of the update.
    /// </summary>
    private static void Subtract(Span<float> values, ReadOnlySpan<float> model, string? type)
    {
        if (SafetensorsDtypes.Find(type ?? "") is not ({ } dtype and (SafetensorsDtype.F16 or SafetensorsDtype.BF16)))
        {
            LargeVectors.Subtract(values, model);
            return;
        }

        var buffer = new float[Math.Min(values.Length, 1 << 14)];
        for (int at = 0; at < values.Length; at += buffer.Length)
        {
            Span<float> start = buffer.AsSpan(0, Math.Min(buffer.Length, values.Length - at)),
                piece = values.Slice(at, start.Length);
            model.Slice(at, start.Length).CopyTo(start);
            SafetensorsFloats.Round(start, dtype);
            TensorPrimitives.Subtract(piece, start, piece);
        }

        MappedVector.Evict(model);
    }
}
