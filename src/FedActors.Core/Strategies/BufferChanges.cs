using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// Tracks how a round's training changed a model's buffers (its non-trainable tensors). The server averages buffers directly,
/// so their changes must be sent unscaled even if a strategy scales the rest of the update.
/// </summary>
internal sealed class BufferChanges(IReadOnlyList<TensorShape> buffers)
{
    private float[][]? _changes;
    private bool _isCarried;

    /// <summary>Records the buffer changes made by a training pass that started from the received model.</summary>
    public void Note(ReadOnlySpan<float> change)
    {
        (_changes, _isCarried) = (new float[buffers.Count][], false);
        for (int i = 0; i < buffers.Count; i++)
        {
            _changes[i] = change.Slice(buffers[i].Offset, buffers[i].Length).ToArray();
        }
    }

    /// <summary>Returns a copy of the model whose buffers include the changes made by earlier gradient computations.</summary>
    public float[] Carried(ReadOnlySpan<float> model)
    {
        float[] carried = [.. model];
        for (int i = 0; _isCarried && i < buffers.Count; i++)
        {
            Span<float> place = carried.AsSpan(buffers[i].Offset, buffers[i].Length);
            TensorPrimitives.Add(place, _changes![i], place);
        }

        return carried;
    }

    /// <summary>
    /// Adds a gradient's buffer entries to the changes accumulated from earlier gradient computations, then zeroes those
    /// entries in the gradient.
    /// </summary>
    public void Carry(Span<float> gradient)
    {
        (_changes, _isCarried) = (_isCarried ? _changes! : [.. buffers.Select(buffer => new float[buffer.Length])], true);
        for (int i = 0; i < buffers.Count; i++)
        {
            Span<float> place = gradient.Slice(buffers[i].Offset, buffers[i].Length);
            TensorPrimitives.Add(_changes[i], place, _changes[i]);
            place.Clear();
        }
    }

    /// <summary>
    /// Writes the recorded buffer changes into the update. Buffers that the strategy has zeroed are skipped, because their
    /// values must not leave the site.
    /// </summary>
    public void Restore(Span<float> update)
    {
        for (int i = 0; i < _changes?.Length; i++)
        {
            Span<float> place = update.Slice(buffers[i].Offset, buffers[i].Length);
            if (_isCarried || place.ContainsAnyExcept(0f))
            {
                _changes[i].CopyTo(place);
            }
        }
    }
}
