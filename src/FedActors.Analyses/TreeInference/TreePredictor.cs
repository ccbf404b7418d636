using FedActors.Analyses.Boosting;
using FedActors.Analyses.TreeFiles;
using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.TreeInference;

/// <summary>Applies boosted trees to the rows of a table, and scores the predictions if the table has the label.</summary>
internal sealed class TreePredictor : IPredictor
{
    private const int BlockRows = 1024;

    private readonly TreeModel _model;
    private readonly Table _table;
    private readonly RowEncoder _rows;
    private readonly ScoreCounts? _counts;
    private readonly TreeExplainer? _explainer;

    /// <param name="kept">The columns whose cells are copied to the output.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public TreePredictor(TreeModelFile file, Table table, IReadOnlyList<string> kept, bool explains)
    {
        (_model, _table, _explainer) = (file.Model, table, explains ? new TreeExplainer(file.Model) : null);
        _rows = new RowEncoder(table, file.Schema, kept) { KeepsMissing = true };
        _counts = !_rows.HasLabel ? null
            : _model.Label.Levels is { } classes ? ScoreCounts.ForClasses(classes.Count) : ScoreCounts.ForValues();
    }

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public ExplanationNames? Explains => _explainer?.Names;

    public IReadOnlyList<string> Warnings => _rows.Warnings;

    public IReadOnlyList<string> Notes =>
        [.. _table.Profile.Surprises, .. _rows.Notes, .. _explainer is null ? [] : (string[])[_explainer.Meaning]];

    public ModelMetrics? Metrics => _counts is { Examples: > 0 } ? ModelMetrics.Of(_counts, _model.Label.Levels) : null;

    public IEnumerable<Prediction> Run()
    {
        using CellRows rows = _table.OpenRows();
        var trees = new BatchPredictor(_model.Trees, _model.Features);
        double[][] columns = [.. _model.Features.Select(_ => new double[BlockRows])];
        var data = new SiteData(BlockRows, _model.Features.Zip(columns).ToDictionary(each => each.First.Name, each => each.Second));
        (EncodedRow[] block, double[] values) = (new EncodedRow[BlockRows], new double[columns.Length]);
        for (int count = BlockRows; count == BlockRows;)
        {
            for (count = 0; count < BlockRows && _rows.ReadValues(rows, values) is { } row; count++)
            {
                block[count] = row;
                for (int feature = 0; feature < values.Length; feature++)
                {
                    columns[feature][count] = values[feature];
                }
            }

            float[][] margins = trees.Margins(data, _model.BaseMargins);
            for (int row = 0; row < count; row++)
            {
                (Rows, Unscored) = (Rows + 1, Unscored + (block[row].Problem is null ? 0 : 1));
                yield return block[row].Problem is { } problem ? new Prediction(block[row].Line, block[row].Kept) { Problem = problem }
                    : Score(block[row], margins, columns, row);
            }
        }
    }

    private Prediction Score(EncodedRow read, float[][] margins, double[][] columns, int row)
    {
        double[] scores = _model.Label.Levels is { } classes ? new double[classes.Count] : [margins[0][row]];
        bool isClass = scores.Length > 1;
        if (isClass)
        {
            TestMetrics.Probabilities(margins, row, scores);
        }

        if (read.Truth is { } level && isClass)
        {
            _counts!.Add((int)level, scores);
        }
        else if (read.Truth is { } truth)
        {
            _counts!.Add([(float)truth], [margins[0][row]]);
        }

        return new Prediction(read.Line, read.Kept)
        {
            Scores = scores, Class = isClass ? Array.IndexOf(scores, scores.Max()) : -1,
            Truth = isClass ? (int)(read.Truth ?? -1) : -1,
            Explanation = _explainer?.Explain([.. columns.Select(column => column[row])]),
        };
    }
}
