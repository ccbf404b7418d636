namespace FedActors.Learning.Predictions;

/// <summary>Predicts the character that follows each line of a text file.</summary>
internal sealed class TextPredictor(TextOptions options, string path, Action<float[], double[]> score) : IPredictor
{
    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public IReadOnlyList<string> Notes => [];

    public ModelMetrics? Metrics => null;

    public IEnumerable<Prediction> Run()
    {
        var alphabet = new Alphabet(options.Characters);
        foreach (string line in TextExamples.Open(path, options.Encoding).ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'))
        {
            var answer = new Prediction(++Rows, [line]);
            var scores = new double[alphabet.Count];
            if (line.Length == 0)
            {
                Unscored++;
                yield return answer with { Problem = "the line is empty" };
                continue;
            }

            score([.. line.TakeLast(options.Length).Select(character => (float)alphabet[character])], scores);
            yield return answer with { Scores = scores, Class = Array.IndexOf(scores, scores.Max()) };
        }
    }
}
