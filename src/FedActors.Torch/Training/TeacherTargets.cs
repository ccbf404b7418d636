using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>A teacher's probabilities for the distilled classes, on the rows of one task.</summary>
internal sealed class TeacherTargets
{
    private readonly long[] _classes;
    private readonly Dictionary<int, float[]> _ofRow = [];

    /// <param name="teacher">The network, while it holds the teacher's weights.</param>
    public TeacherTargets(Network teacher, IExamples examples, IEnumerable<int> rows, IReadOnlyList<int> classes)
    {
        _classes = [.. classes.Select(label => (long)label)];
        using IDisposable untracked = no_grad();
        teacher.Module.eval();
        foreach (int[] chunk in rows.Distinct().Chunk(teacher.ChunkRows))
        {
            using DisposeScope scope = NewDisposeScope();
            (Tensor inputs, _) = examples.Load(chunk);
            Tensor chosen = SelectClasses(teacher.Run(inputs).softmax(1)).cpu();
            foreach ((int row, float[] probabilities) in chunk.Zip(HostMemory.Read(chosen).ToArray().Chunk(_classes.Length)))
            {
                double factor = Math.Min(1, LocalObjective.DistilledMax / probabilities.Sum());
                _ofRow[row] = [.. probabilities.Select(probability => (float)(factor * probability))];
            }
        }
    }

    /// <summary>Turns each row's cross-entropy with its label into that with its softened target.</summary>
    public Tensor Soften(Tensor losses, Tensor output, ReadOnlySpan<int> rows)
    {
        float[] values = [.. rows.ToArray().SelectMany(row => _ofRow[row])];
        Tensor soft = HostMemory.TensorOf(values, values.Length).view(rows.Length, -1).to(output.device);
        return losses - (soft * (losses.unsqueeze(1) + SelectClasses(output.log_softmax(1)))).sum(1);
    }

    private Tensor SelectClasses(Tensor all) => stack(_classes.Select(label => all.select(1, label)).ToArray(), 1);
}
