using System.Numerics.Tensors;

namespace FedActors.Federation.Tasks;

/// <summary>Returns the inputs of a network's last layer, row by row; null if the named layer is not the last.</summary>
internal delegate float[]? LayerInputMeter(ExampleSet examples, float[] model, string layer);

/// <summary>A site's answers to a <see cref="ClassSumsTask"/>. A class of too few people adds nothing to any sum.</summary>
internal sealed class SiteClassSums
{
    private readonly ExampleSet _examples;
    private readonly int[] _rows;
    private readonly ExampleSet? _sample;

    /// <param name="training">The rows that are not held out for validation.</param>
    /// <param name="groups">Each example's person; null if each example is a person.</param>
    /// <param name="peopleMin">The disclosure threshold.</param>
    public SiteClassSums(ExampleSet examples, int[] training, int[]? groups, int peopleMin)
    {
        _examples = examples;
        ILookup<int, int> all = GroupByClass(Enumerable.Range(0, examples.Count)), trained = GroupByClass(training);
        int rowsMax = Math.Max(peopleMin, ClassSumsTask.RowsMax / Math.Max(1, all.Count));
        bool IsLargeEnough(int[] rows) => rows.DistinctBy(row => groups?[row] ?? row).Count() >= peopleMin;

        // A class that reaches the threshold only with its validation rows needs those too.
        _rows =
        [
            .. all.SelectMany(same => new[] { trained[same.Key], same }
                .Select(rows => Thin([.. rows], rowsMax)).FirstOrDefault(IsLargeEnough) ?? []).Order(),
        ];
        _sample = _rows is [] ? null : examples.Subset(_rows);
    }

    /// <summary>Writes the sums into an update, and returns whether there are any.</summary>
    public bool Write(ClassSumsTask task, ModelShape shape, float[] model, LayerInputMeter measure, Span<float> update)
    {
        if (task.OnlyValidates)
        {
            return false;
        }

        if (_sample is null || SumsLayout.Find(shape, task) is not { } layout || layout.Layer.Outputs < _examples.ClassCount)
        {
            return false;
        }

        int width = layout.Layer.Inputs;
        if (measure(_sample, model, task.Layer) is not { } inputs || inputs.Length != (long)_rows.Length * width
            || !TensorPrimitives.IsFiniteAll<float>(inputs))
        {
            return false;
        }

        IReadOnlyList<long> rows = ProcessSites.CountClasses(_examples)!, drawn = ProcessSites.CountClasses(_sample)!;
        ClassMoments moments = layout.CreateMoments();
        for (int row = 0; row < _rows.Length; row++)
        {
            int label = _sample.Labels[row];
            moments.Add(label, layout.Reduce(inputs.AsSpan(row * width, width), task.Scale), (double)rows[label] / drawn[label]);
        }

        layout.Write(moments, _examples.Count, update);
        return true;
    }

    /// <summary>Takes evenly spaced rows, so that the sample covers all people and times.</summary>
    private static int[] Thin(int[] rows, int count) =>
        rows.Length <= count ? rows : [.. Enumerable.Range(0, count).Select(each => rows[(long)each * rows.Length / count])];

    private ILookup<int, int> GroupByClass(IEnumerable<int> rows) =>
        rows.Where(_ => _examples.IsClassification).ToLookup(row => _examples.Labels[row]);
}
