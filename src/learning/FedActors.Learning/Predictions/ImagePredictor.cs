namespace FedActors.Learning.Predictions;

/// <summary>
/// Scores the images under a folder, in order of file name. If a folder is named after a class, that class is used as the true
/// label of the folder's images.
/// </summary>
internal sealed class ImagePredictor : IPredictor
{
    private const int BlockFiles = 64;

    private readonly IReadOnlyList<string> _names;
    private readonly PictureShape _shape;
    private readonly string _root;
    private readonly string[] _files, _classes;
    private readonly Action<float[], double[]> _score;
    private readonly ScoreCounts? _counts;
    private readonly FoundMasks? _masks;

    /// <param name="classes">The name of each of the model's classes.</param>
    /// <param name="path">A folder, or one image.</param>
    /// <param name="score">A callback that computes the probability of each class for each image.</param>
    public ImagePredictor(PictureShape shape, IReadOnlyList<string> classes, string path, Action<float[], double[]> score)
    {
        (_shape, _names, _score) = (shape, classes, score);
        _root = Directory.Exists(path) ? path : Path.GetDirectoryName(Path.GetFullPath(path))!;
        _files = Directory.Exists(path) ? [.. ImageFolder.PicturesBelow(path)] : [path];
        _classes = [.. classes.Select(CategoryKey.Of)];
        _counts = classes.Count > ScoreCounts.ClassesMax ? null : ScoreCounts.ForClasses(classes.Count);
        if (_files.Length == 0)
        {
            throw new MalformedInputException(path,
                "the folder contains no images; expected PNG or JPEG files in the folder or its subfolders.");
        }

        _masks = FindMasks();
    }

    /// <summary>Whether all examples are scored together, because each prediction depends on the others.</summary>
    public bool IsOneBlock { get; init; }

    public required ImageDepth Depth { get; init; }

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public IReadOnlyList<string> Notes => _masks is null ? [] :
    [
        $"{_masks.Files.Count} images look like segmentation masks, such as {_masks.Mask}. They have predictions, but do not "
            + "count in the scores.",
    ];

    public ModelMetrics? Metrics => _counts is { Examples: > 0 } ? ModelMetrics.Of(_counts, _names) : null;

    public IEnumerable<Prediction> Run()
    {
        int classes = _names.Count;
        foreach (string[] block in _files.Chunk(IsOneBlock ? _files.Length : BlockFiles))
        {
            var pixels = new float[block.Length * _shape.Length];
            var scores = new double[block.Length * classes];
            var flaws = new string?[block.Length];
            new PoolRangeRunner(Environment.ProcessorCount).Run(block.Length, i =>
                flaws[i] = ImageFile.FlawOf(block[i], _shape, pixels.AsSpan(i * _shape.Length, _shape.Length), Depth));
            _score(pixels, scores);
            for (int i = 0; i < block.Length; i++)
            {
                yield return Answer(block[i], flaws[i], scores[(i * classes)..((i + 1) * classes)]);
            }
        }
    }

    private Prediction Answer(string file, string? flaw, double[] scores)
    {
        string name = Path.GetRelativePath(_root, file);
        var answer = new Prediction(++Rows, [name]);
        if (flaw is not null || scores.Any(score => !double.IsFinite(score)))
        {
            Unscored++;
            return answer with { Problem = flaw ?? "the model's output is not finite: training has diverged" };
        }

        int truth = _masks?.Files.Contains(file) == true ? -1 : FindClassFolder(file)?.Class ?? -1;
        if (truth >= 0)
        {
            _counts?.Add(truth, scores);
        }

        return answer with { Scores = scores, Class = Array.IndexOf(scores, scores.Max()), Truth = truth };
    }

    /// <summary>Returns the class of the innermost folder that is named after one, and the folder that holds it.</summary>
    private (int Class, string Parent)? FindClassFolder(string file)
    {
        string[] folders = Path.GetRelativePath(_root, file).Split(Path.DirectorySeparatorChar)[..^1];
        for (int depth = folders.Length - 1; depth >= 0; depth--)
        {
            if (Array.IndexOf(_classes, CategoryKey.Of(folders[depth])) is >= 0 and var found)
            {
                return (found, Path.Combine([_root, .. folders[..depth]]));
            }
        }

        return null;
    }

    /// <summary>Only images with a true class can distort the scores.</summary>
    private FoundMasks? FindMasks()
    {
        IEnumerable<(string, IEnumerable<string>)> parts = _files.GroupBy(file => FindClassFolder(file)?.Parent)
            .Where(part => part.Key is not null).Select(part => (part.Key!, part.AsEnumerable()));
        return new MaskSearch(_root, parts).Find();
    }
}
