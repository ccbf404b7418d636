using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors;

/// <summary>
/// What one site keeps between the rounds of a run. It never leaves the site, and survives a restart of its node. A task's
/// changes count only if its update does, so a repeated round begins with the same state.
/// </summary>
/// <example>
/// <code>
/// using var adam = optim.Adam(net.parameters(), task.LearningRate);
/// task.State.Restore(adam);
/// foreach (var batch in task.Batches()) { ... }
/// task.State.Save(adam);
/// </code>
/// </example>
public sealed class SiteState
{
    private const string TensorPrefix = "tensor ", OptimizerPrefix = "optimizer ";

    // The values are copies, which no dispose scope can free.
    private readonly SortedDictionary<string, byte[]> _values = new(StringComparer.Ordinal);
    private readonly Device _device;
    private bool _hasChanged;

    /// <param name="stored">The result of <see cref="Pack"/>; null if the site has no state yet.</param>
    internal SiteState(float[]? stored, Device device)
    {
        _device = device;
        if (stored is null)
        {
            return;
        }

        using var reader = new BinaryReader(new MemoryStream(MemoryMarshal.AsBytes(stored.AsSpan()).ToArray()));
        for (int left = reader.ReadInt32(); left > 0; left--)
        {
            string key = reader.ReadString();
            _values[key] = reader.ReadBytes(reader.ReadInt32());
        }
    }

    /// <summary>Returns a copy of a saved tensor on the task's device, or null if the site has saved none of this name.</summary>
    public Tensor? Find(string name)
    {
        using BinaryReader? reader = Open(TensorPrefix + name);
        return reader is null ? null : Tensor.Load(reader).to(_device);
    }

    /// <summary>Saves the values that a tensor has now.</summary>
    public void Save(string name, Tensor value)
    {
        using DisposeScope scope = NewDisposeScope();
        Write(TensorPrefix + name, value.detach().cpu().contiguous().Save);
    }

    /// <summary>
    /// Gives a new optimizer the saved moments and step counts. It keeps its own learning rate and other options. Call this
    /// before the loop over batches.
    /// </summary>
    /// <param name="optimizer">An optimizer of the same class and parameters as the saved one.</param>
    /// <param name="name">Tells several optimizers apart.</param>
    /// <returns>False if the site has saved none yet.</returns>
    public bool Restore(optim.Optimizer optimizer, string name = "")
    {
        using BinaryReader? reader = Open(OptimizerPrefix + name);
        if (reader is null)
        {
            return false;
        }

        OptimizerHelper restored = RequireManaged(optimizer);
        if (reader.ReadString() != Describe(restored))
        {
            throw new ShareableException("task.State.Restore got an optimizer whose class or parameters differ from those of "
                + "the saved one. Give each optimizer its own name in Save and Restore");
        }

        restored.state_dict().State.ForEach(state => state.LoadStateDict(reader));
        restored.to(_device);
        return true;
    }

    /// <summary>Saves the moments and step counts that an optimizer has now.</summary>
    /// <inheritdoc cref="Restore" path="/param[@name='name']"/>
    public void Save(optim.Optimizer optimizer, string name = "") => Write(OptimizerPrefix + name, writer =>
    {
        OptimizerHelper saved = RequireManaged(optimizer);
        writer.Write(Describe(saved));
        saved.state_dict().State.ForEach(state => state.SaveStateDict(writer));
    });

    /// <summary>Returns the payload of a state frame, or null if the task has saved nothing.</summary>
    internal float[]? Pack()
    {
        if (!_hasChanged)
        {
            return null;
        }

        byte[] bytes = Serialize(writer =>
        {
            writer.Write(_values.Count);
            foreach ((string key, byte[] value) in _values)
            {
                writer.Write(key);
                writer.Write(value.Length);
                writer.Write(value);
            }
        });
        var packed = new float[(bytes.Length + sizeof(float) - 1) / sizeof(float)];
        bytes.CopyTo(MemoryMarshal.AsBytes(packed.AsSpan()));
        return packed;
    }

    private static OptimizerHelper RequireManaged(optim.Optimizer optimizer) => optimizer as OptimizerHelper
        ?? throw new ShareableException($"TorchSharp cannot save the state of {optimizer.GetType().Name}. Use another optimizer");

    private static string Describe(OptimizerHelper optimizer) => string.Join(
        ' ', optimizer.parameters().Select(each => InvariantText.Join("x", each.shape)).Prepend(optimizer.GetType().Name));

    private static byte[] Serialize(Action<BinaryWriter> write)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        write(writer);
        writer.Flush();
        return bytes.ToArray();
    }

    private BinaryReader? Open(string key) => _values.TryGetValue(key, out byte[]? value) ? new(new MemoryStream(value)) : null;

    private void Write(string key, Action<BinaryWriter> write) => (_values[key], _hasChanged) = (Serialize(write), true);
}
