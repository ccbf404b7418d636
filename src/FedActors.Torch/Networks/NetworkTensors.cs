using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// A module's float32 tensors as one vector, sorted by name. Buffers, such as the running means of batch normalisation, and
/// frozen parameters are included but not trained.
/// </summary>
internal sealed class NetworkTensors
{
    private readonly nn.Module _module;
    private readonly IReadOnlyList<Place> _all;
    private readonly HashSet<string> _buffers;
    private IReadOnlyList<nn.Module> _still = [];

    public NetworkTensors(nn.Module module)
        : this(module, module.named_parameters().Select(pair => (pair.name, (Tensor)pair.parameter, pair.parameter.requires_grad))
            .Concat(module.named_buffers().Select(pair => (pair.name, pair.buffer, false))).Where(tensor => tensor.Item2.dtype == ScalarType.Float32))
    {
    }

    private NetworkTensors(nn.Module module, IEnumerable<(string Name, Tensor Tensor, bool IsTrained)> tensors)
    {
        List<Place> all = [];
        foreach ((string name, Tensor tensor, bool isTrained) in tensors.OrderBy(tensor => tensor.Name, StringComparer.Ordinal))
        {
            all.Add(new Place(name, tensor, isTrained, Length));
            Length = checked(Length + (int)tensor.numel());
        }

        _buffers = [.. module.named_buffers().Select(pair => pair.name)];
        (_module, _all, Trained) = (module, all, [.. all.Where(place => place.IsTrained).Select(place => (place.Tensor, place.Start))]);
    }

    /// <summary>The length of the model vector.</summary>
    public int Length { get; }

    /// <summary>The trained parameters, each with its offset in the vector.</summary>
    public IReadOnlyList<(Tensor Tensor, int Start)> Trained { get; }

    /// <summary>Returns a parameter's offset in the vector, or null if it is not trained.</summary>
    public int? StartOf(Tensor? parameter) => parameter is null ? null : Trained.Where(trained => trained.Tensor.Handle == parameter.Handle).Select(trained => (int?)trained.Start).FirstOrDefault();

    public IReadOnlyList<TrainerMessage.Tensor> Shapes => [.. _all.Select(place => new TrainerMessage.Tensor(place.Name, [.. place.Tensor.shape.Select(size => (int)size)])
    {
        Role = _buffers.Contains(place.Name) ? TrainerMessage.Tensor.Buffer : null,
    })];

    /// <summary>Returns a tensor's values in libtorch's memory. They are valid for the lifetime of the tensor.</summary>
    public static Span<float> ValuesOf(Tensor tensor) => MemoryMarshal.Cast<byte, float>(tensor.bytes);

    /// <summary>
    /// Selects a subset of the tensors. The others keep their values, and libtorch computes no gradients for them.
    /// </summary>
    /// <exception cref="ArgumentException">None of the named tensors is a trainable parameter.</exception>
    public NetworkTensors Only(IReadOnlyList<string> names)
    {
        ILookup<bool, Place> chosen = _all.ToLookup(place => names.Contains(place.Name));
        if (!chosen[true].Any(place => place.IsTrained))
        {
            throw new ArgumentException("training.parameters selects only tensors that cannot be trained: "
                + $"{string.Join(", ", names)}");
        }

        foreach (Place place in chosen[false].Where(place => place.IsTrained))
        {
            place.Tensor.requires_grad = false;
        }

        string[] buffers = [.. chosen[false].Where(place => !place.IsTrained).Select(place => place.Name[..Math.Max(0, place.Name.LastIndexOf('.'))])];
        return new NetworkTensors(_module, chosen[true].Select(place => (place.Name, place.Tensor, place.IsTrained)))
        {
            _still = [.. _module.named_modules().Where(module => buffers.Contains(module.name)).Select(module => module.module)],
        };
    }

    /// <summary>Whether a module is kept in evaluation mode during training.</summary>
    public bool IsStill(nn.Module module) => _still.Contains(module);

    /// <summary>
    /// Puts modules with frozen buffers into evaluation mode, so that batch normalisation uses its running statistics without
    /// updating them.
    /// </summary>
    public void KeepRest()
    {
        foreach (nn.Module module in _still)
        {
            module.eval();
        }
    }

    /// <summary>Copies a model vector into the module's tensors.</summary>
    public void Load(ReadOnlySpan<float> model)
    {
        foreach (Place place in _all)
        {
            model.Slice(place.Start, (int)place.Tensor.numel()).CopyTo(ValuesOf(place.Tensor));
        }
    }

    /// <summary>Copies the module's tensors into a model vector.</summary>
    public void Save(Span<float> model, bool buffersOnly = false)
    {
        foreach (Place place in _all.Where(place => !buffersOnly || _buffers.Contains(place.Name)))
        {
            ValuesOf(place.Tensor).CopyTo(model[place.Start..]);
        }
    }

    private sealed record Place(string Name, Tensor Tensor, bool IsTrained, int Start);
}
