using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// A module's tensors as one float32 vector. Buffers, such as the running means of batch normalisation or integer flags, and
/// frozen parameters can be included but are not trained. A tied tensor appears under each name that the module lists.
/// </summary>
internal sealed class NetworkTensors
{
    private readonly nn.Module _module;

    // In the module's order, so that the last name of a tied tensor sets its value, as in PyTorch's load_state_dict.
    private readonly Place[] _all;
    private readonly (string Name, Tensor Buffer, Tensor Initial)[] _otherBuffers;
    private readonly nn.Module[] _still;
    private readonly Place[] _inVector;
    private readonly FrozenValues _frozen, _stillStatistics;

    /// <param name="names">The tensors of the vector, in order; null for all. The others keep their present values.</param>
    /// <exception cref="ArgumentException">A trainable parameter is not float32, or none is selected.</exception>
    public NetworkTensors(nn.Module module, IReadOnlyList<string>? names = null)
    {
        Place[] found =
        [
            .. module.named_parameters().Select(pair => new Place(pair.name, pair.parameter, IsBuffer: false)),
            .. module.named_buffers().Select(pair => new Place(pair.name, pair.buffer, IsBuffer: true)),
        ];
        if (Array.Find(found, place => place.IsTrained && place.Tensor.dtype != float32) is { } odd)
        {
            throw new ArgumentException($"the parameter {odd.Name} is {odd.Tensor.dtype}, but FedActors trains float32 "
                + "parameters. Convert the network first, in PyTorch with model.float()");
        }

        (_module, _all) = (module, [.. found.Where(place => names?.Contains(place.Name) ?? place.CanBeAveraged)]);
        _inVector = names is null ? [.. _all.OrderBy(place => place.Name, StringComparer.Ordinal)]
            : [.. names.Join(_all, name => name, place => place.Name, (_, place) => place)];
        foreach (Place place in _inVector)
        {
            place.Start = Length;
            Length = checked(Length + (int)place.Tensor.numel());
        }

        Trained = [.. _all.Where(place => place.IsTrained).DistinctBy(place => HostMemory.IdentityOf(place.Tensor))
            .Select(place => ((Parameter)place.Tensor, place.Start))];
        if (Trained.Count == 0)
        {
            throw new ArgumentException(names is null || !found.Any(place => place.IsTrained)
                ? "the network has no trainable parameters. Save it without torch.jit.freeze, and with requires_grad set on "
                    + "some parameters"
                : $"training.parameters selects only tensors that cannot be trained: {string.Join(", ", names)}");
        }

        Place[] parameters = Array.FindAll(found, place => !place.IsBuffer);
        bool isTied = parameters.DistinctBy(place => HostMemory.IdentityOf(place.Tensor)).Count() < parameters.Length;
        ParameterOrder = isTied ? null : [.. parameters.Select(place => place.Name)];
        Place[] rest = [.. found.Where(place => !_all.Any(chosen => chosen.Name == place.Name))];
        Freeze(rest);
        _otherBuffers =
            [.. rest.Where(place => place.IsBuffer).Select(place => (place.Name, place.Tensor, place.Tensor.clone()))];
        _still = [.. module.named_modules().Where(layer => rest.Any(place => place.Name == $"{layer.name}.running_mean"))
            .Select(layer => layer.module)];
        _frozen = new(rest.Where(place => !place.IsBuffer).Select(place => (place.Name, place.Tensor)));
        _stillStatistics =
            new(rest.Where(place => ModelShape.IsRunningStatistic(place.Name)).Select(place => (place.Name, place.Tensor)));
    }

    /// <summary>The length of the model vector.</summary>
    public int Length { get; }

    /// <summary>Each trained parameter once, with its offset in the vector.</summary>
    public IReadOnlyList<(Parameter Tensor, int Start)> Trained { get; private set; }

    /// <summary>The parameters' names in the module's order; null if two of them are one tensor.</summary>
    public IReadOnlyList<string>? ParameterOrder { get; }

    public IReadOnlyList<TrainerMessage.Tensor> Shapes =>
    [
        .. _inVector.Select(place => new TrainerMessage.Tensor(place.Name, [.. place.Tensor.shape.Select(size => (int)size)])
        {
            Role = place.IsBuffer ? TrainerMessage.Tensor.Buffer : place.IsTrained ? null : TrainerMessage.Tensor.Frozen,
        }),
    ];

    public IEnumerable<Tensor> Buffers =>
        _all.Where(place => place.IsBuffer && place.Tensor.is_floating_point()).Select(place => place.Tensor);

    /// <summary>Returns a parameter's offset in the vector, or null if it is not trained.</summary>
    public int? StartOf(Tensor? parameter) => parameter is null ? null : Trained
        .Where(trained => HostMemory.IdentityOf(trained.Tensor) == HostMemory.IdentityOf(parameter))
        .Select(trained => (int?)trained.Start).FirstOrDefault();

    /// <summary>Whether a module is kept in evaluation mode during training.</summary>
    public bool IsStill(nn.Module module) => _still.Contains(module);

    /// <summary>Computes no gradients for these parameters, until the result is disposed.</summary>
    public IDisposable FreezeFor(IReadOnlyList<string> names)
    {
        Place[] places = [.. _all.Where(place => place.IsTrained).IntersectBy(names, place => place.Name)];
        var freeze = new TaskFreeze(this, places, Trained);
        Array.ForEach(places, place => place.Tensor.requires_grad = false);
        Trained = [.. Trained.ExceptBy(places.Select(place => place.Start), each => each.Start)];
        return freeze;
    }

    /// <summary>Sets training mode, except for the normalisation layers whose running statistics are frozen.</summary>
    public void BeginTraining()
    {
        _module.train();
        HoldStatistics();
    }

    /// <summary>Returns the layers with frozen statistics to evaluation mode, which a user's call of train() ends.</summary>
    public void HoldStatistics() => Array.ForEach(_still, layer => layer.eval());

    /// <summary>Returns the name of a frozen statistic that has changed since the last <see cref="Load"/>, or null.</summary>
    public string? FindMovedStatistic() => _stillStatistics.FindChanged();

    /// <summary>Returns those of the named buffers that are outside the vector, and have changed in this task.</summary>
    public string[] ListChangedBuffers(IEnumerable<string> names)
    {
        using DisposeScope scope = NewDisposeScope();
        return [.. _otherBuffers.IntersectBy(names, other => other.Name)
            .Where(other => !other.Buffer.eq(other.Initial).logical_or(other.Initial.isnan()).all().ToBoolean())
            .Select(other => other.Name)];
    }

    /// <summary>Gives the buffers outside the vector their initial values.</summary>
    public void ResetOtherBuffers()
    {
        using IDisposable untracked = no_grad();
        Array.ForEach(_otherBuffers, other => other.Buffer.copy_(other.Initial));
    }

    /// <summary>
    /// Copies a model vector into the module. The other buffers, such as batch counters, return to their initial values, so that
    /// a task does not depend on the tasks before it.
    /// </summary>
    public void Load(ReadOnlySpan<float> model)
    {
        if (model.Length != Length)
        {
            throw new ShareableException($"received a model with {model.Length} values, but the network expects {Length}");
        }

        ResetOtherBuffers();
        using IDisposable untracked = no_grad();
        foreach (Place place in _all)
        {
            using DisposeScope scope = NewDisposeScope();
            Tensor values = HostMemory.TensorOf(model.Slice(place.Start, (int)place.Tensor.numel()), place.Tensor.shape);
            place.Tensor.copy_(place.Tensor.is_floating_point() ? values : values.round_());
        }
    }

    /// <summary>Copies the module's tensors into a model vector.</summary>
    /// <exception cref="ShareableException">A parameter outside the vector has changed.</exception>
    public void Save(Span<float> model)
    {
        if (_frozen.FindChanged() is { } name)
        {
            throw new ShareableException($"{name} is frozen and is not sent, but training has changed it. List every tensor "
                + "that may change in training.parameters, such as [\"*\"] for all");
        }

        Save(model, place => place.Tensor);
    }

    /// <summary>Writes the gradients of the parameters and the values of the buffers.</summary>
    public void SaveGradients(Span<float> result)
    {
        result.Clear();
        Save(result, place => place.IsBuffer ? place.Tensor : GradientOf(place.Tensor));
    }

    /// <summary>Returns a parameter's dense gradient, or null if it took no part in the forward pass.</summary>
    public static Tensor? GradientOf(Tensor parameter) =>
        parameter.grad is not { } gradient ? null : gradient.is_sparse ? gradient.to_dense() : gradient;

    /// <summary>Discards the gradients, so that the next backward pass assigns them instead of adding to zeros.</summary>
    public void ForgetGradients()
    {
        foreach ((Tensor tensor, _) in Trained)
        {
            tensor.grad = null;
        }
    }

    /// <summary>An attention mask with infinite values is a constant, and is not exchanged.</summary>
    public static bool CanBeAveraged(Tensor tensor, bool isBuffer)
    {
        using DisposeScope scope = NewDisposeScope();
        return tensor.dtype == float32 && !(isBuffer && tensor.isinf().any().ToBoolean());
    }

    private void Freeze(Place[] rest)
    {
        foreach (Place place in rest.Where(place => place.IsTrained))
        {
            place.Tensor.requires_grad = StartOf(place.Tensor) is null ? false : throw new ArgumentException(
                $"training.parameters selects a tensor that is tied to {place.Name}. Select both names, or neither");
        }
    }

    private void Save(Span<float> vector, Func<Place, Tensor?> select)
    {
        foreach (Place place in _all)
        {
            using DisposeScope scope = NewDisposeScope();
            if (select(place) is { } tensor)
            {
                HostMemory.Read(tensor).CopyTo(vector[place.Start..]);
            }
        }
    }

    private sealed class TaskFreeze(NetworkTensors owner, Place[] places, IReadOnlyList<(Parameter Tensor, int Start)> trained)
        : IDisposable
    {
        public void Dispose()
        {
            Array.ForEach(places, place => place.Tensor.requires_grad = true);
            owner.Trained = trained;
        }
    }

    private sealed record Place(string Name, Tensor Tensor, bool IsBuffer)
    {
        public int Start { get; set; }

        public bool IsTrained => !IsBuffer && Tensor.requires_grad;

        public bool CanBeAveraged => NetworkTensors.CanBeAveraged(Tensor, IsBuffer);
    }
}
