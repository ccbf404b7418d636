using TorchSharp;
using static TorchSharp.torch;
using Entry = FedActors.Learning.Processes.TrainerMessage.Tensor;

namespace FedActors.Torch.Networks;

/// <summary>
/// Every tensor of a module's state_dict, with the role that it has when the module is created. It reads and writes the tensors
/// that no round sends.
/// </summary>
internal sealed class ModuleState
{
    private readonly Dictionary<string, (Entry About, Tensor Value)> _named = new(StringComparer.Ordinal);

    /// <param name="sendsFrozen">Whether the frozen parameters count as ordinary ones, because training changes them.</param>
    public ModuleState(nn.Module module, bool sendsFrozen = false)
    {
        (string Name, Tensor Value)[] parameters = [.. module.named_parameters().Select(pair => (pair.name, pair.parameter))];
        (string Name, Tensor Value)[] buffers = [.. module.named_buffers()];

        // TorchSharp lists a shared tensor once, but its state_dict has every name.
        HashSet<string> listed = [.. parameters.Concat(buffers).Select(pair => pair.Name)];
        ILookup<nint, string> aliases = module.state_dict().Where(pair => !listed.Contains(pair.Key))
            .ToLookup(pair => pair.Value.Handle, pair => pair.Key);
        var all = new List<Entry>();
        foreach ((string name, Tensor value) in parameters)
        {
            Add(name, value, value.requires_grad || sendsFrozen ? null : Entry.Frozen);
        }

        foreach ((string name, Tensor value) in buffers)
        {
            Add(name, value, Entry.Buffer);
        }

        All = [.. all.OrderBy(entry => entry.Name, StringComparer.Ordinal)];
        LastParameter = parameters.LastOrDefault().Name;

        void Add(string name, Tensor value, string? role)
        {
            bool isKept = !NetworkTensors.CanBeAveraged(value, isBuffer: role == Entry.Buffer);
            int[] shape = [.. value.shape.Select(size => (int)size)];
            if (value.numel() == 0)
            {
                Empty.Add(new Entry(name, shape));
                return;
            }

            if (isKept && !TensorStorage.CanStore(value))
            {
                return;
            }

            var entry = new Entry(name, shape)
            {
                Role = isKept ? Entry.Kept : role,
                Aliases = aliases.Contains(value.Handle) ? [.. aliases[value.Handle]] : null,
                IsOfFrozenLayer = !isKept && !sendsFrozen && ModelShape.IsRunningStatistic(name) && IsFrozen(name, parameters),
            };
            if (role == Entry.Buffer && !entry.IsCounter)
            {
                entry = entry with { IntegerType = TensorStorage.FindIntegerType(value) };
            }

            all.Add(entry);
            foreach (string each in entry.Names)
            {
                _named[each] = (entry, value);
            }
        }
    }

    /// <summary>The tensors, sorted by name.</summary>
    public IReadOnlyList<Entry> All { get; }

    /// <inheritdoc cref="TrainerMessage.Ready.Empty"/>
    public List<Entry> Empty { get; } = [];

    /// <summary>The tensors of the vector, until the run selects others.</summary>
    public IReadOnlyList<Entry> Sent => [.. All.Where(entry => entry.Role is null or Entry.Buffer)];

    /// <summary>The names of the kept tensors that can affect predictions.</summary>
    public IEnumerable<string> Kept =>
        All.Where(entry => entry is { Role: Entry.Kept, IsCounter: false }).Select(entry => entry.Name);

    /// <inheritdoc cref="TrainerMessage.Ready.LastParameter"/>
    public string? LastParameter { get; }

    public Entry Find(string name) => _named[name].About;

    /// <summary>Loads those of the tensors that the file has.</summary>
    /// <exception cref="MalformedInputException">A tensor has another shape in the file.</exception>
    public void Load(WeightsFile file, IEnumerable<Entry> entries)
    {
        foreach (Entry entry in entries)
        {
            if (file.Find(entry.Names, entry.Shape) is { } stored)
            {
                TensorStorage.Fill(_named[entry.Name].Value, stored);
            }
        }
    }

    /// <summary>Loads a trained model. Files of release 0.8.0 and earlier have no kept tensors.</summary>
    /// <exception cref="MalformedInputException">The file belongs to another network, or to another omitted base.</exception>
    public void LoadModel(WeightsFile file)
    {
        Entry[] floats = [.. All.Where(entry => entry.Role != Entry.Kept)];
        Entry[] absent = [.. floats.Where(entry => file.Find(entry.Names, entry.Shape) is not { IsFloat: true })];
        if (absent is [var first, ..] && file.Roles is not { OmitsBase: true })
        {
            throw file.Lacks(first.Name, first.Shape);
        }

        Load(file, file.Roles is null ? floats : All);
        if (file.Roles is { OmitsBase: true } roles
            && roles.FrozenDigest != ComputeDigest(absent.Union(floats.Where(entry => roles.Frozen.Contains(entry.Name)))))
        {
            throw new MalformedInputException(file.Path, "the file omits its large frozen base, and this network has other "
                + $"values there ({TensorPatterns.Some([.. absent.Select(entry => entry.Name)], 3)}). Let the network's "
                + "constructor load the base that the run has used.");
        }
    }

    /// <summary>Returns a file of these tensors, which reads their values only when it is written.</summary>
    public TensorFile ToFile(IEnumerable<string> names) =>
        new([.. names.Select(name => TensorStorage.Describe(name, _named[name].Value))]);

    /// <summary>Returns null if there are no tensors.</summary>
    public string? ComputeDigest(IEnumerable<Entry> entries) =>
        ToFile(entries.Select(entry => entry.Name)) is { Tensors: not [] } file ? $"{file.Digest()}" : null;

    /// <summary>A layer without parameters of its own is frozen if the smallest part around it that has some is.</summary>
    private static bool IsFrozen(string buffer, (string Name, Tensor Value)[] parameters)
    {
        for (int end = buffer.LastIndexOf('.'); end > 0; end = buffer.LastIndexOf('.', end - 1))
        {
            string part = buffer[..(end + 1)];
            if (Array.FindAll(parameters, each => each.Name.StartsWith(part, StringComparison.Ordinal)) is [_, ..] inside)
            {
                return !inside.Any(each => each.Value.requires_grad);
            }
        }

        return false;
    }
}
