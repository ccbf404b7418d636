using FedActors.Analyses.PrivateMethods;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Core.Vectors;
using FedActors.Learning.Models;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>
/// Standardises numbers and encodes categories one-hot, exactly as the model's schema makes <c>predict</c> do. A missing number
/// becomes the mean. A missing or undeclared level gets an input of its own, except in a yes/no column, where it
/// counts as the first level.
/// </summary>
internal sealed class TableInputs : IModelInputs
{
    /// <summary>The bound on a standardised number.</summary>
    public const double Limit = 4;

    private readonly Study _study;
    private readonly int _label;
    private readonly int[] _features, _numbers;

    // For each column, its number of inputs and the one that a missing level sets.
    private readonly int[] _widths, _fills;

    public TableInputs(Study study, StudyColumn label)
    {
        (_study, _label) = (study, study.PlaceOf(label));
        _features = [.. Enumerable.Range(0, study.Columns.Count).Where(place => place != _label)];
        _numbers = [.. Enumerable.Range(0, study.Columns.Count).Where(place => study.Columns[place].Levels is null)];
        _fills = [.. study.Columns.Select(column => column.Levels is { } levels && !Wording.AreYesNo(levels) ? levels.Count : 0)];
        _widths = [.. study.Columns.Zip(_fills, (column, fill) => Math.Max(column.Levels?.Count ?? 1, fill + 1))];
        Width = _features.Sum(place => _widths[place]);
    }

    public int Width { get; }

    public double Norm => Math.Sqrt(_features.Length);

    public (int Length, double Norm) Moments => (3 * _numbers.Length, Math.Sqrt(2.25 * _numbers.Length));

    /// <summary>Returns the label and the features from which <see cref="Complete"/> has made a schema.</summary>
    public static StudyColumn[] ListColumns(Schema schema) =>
    [
        new(schema.Label.Name, schema.Label.IsClass ? schema.Label.Classes : null),
        .. schema.Columns.Select(column => new StudyColumn(column.Name, column switch
        {
            { HasCategories: false } => null,
            _ when Wording.AreYesNo(column.Categories) => column.Categories,
            _ => [.. column.Categories.SkipLast(1)],
        })),
    ];

    /// <summary>
    /// Each number adds whether it is present, its value and its square, centred so that they need little norm.
    /// </summary>
    public void AddMoments(double[] row, PersonContribution sum)
    {
        for (int i = 0; i < _numbers.Length; i++)
        {
            double value = _study.Columns[_numbers[i]].Scale(row[_numbers[i]]);
            bool isPresent = !double.IsNaN(value);
            sum.Add(3 * i, isPresent ? 0.5 : -0.5);
            sum.Add((3 * i) + 1, isPresent ? value : 0);
            sum.Add((3 * i) + 2, isPresent ? (2 * value * value) - 1 : 0);
        }
    }

    /// <returns>A mean and a deviation for each column of the study.</returns>
    public InputScaling ReadMoments(NoisySums sums, double rows)
    {
        var scaling = new InputScaling(new double[_study.Columns.Count], new double[_study.Columns.Count]);
        foreach ((int i, int place) in _numbers.Index())
        {
            // A count that the noise can explain means that no value is missing.
            double absent = (rows / 2) - sums.Values[3 * i];
            double present = Math.Max(3 * sums.Deviation, absent < 2 * sums.Deviation ? rows : rows - absent);
            double mean = Math.Clamp(sums.Values[(3 * i) + 1] / present, -1, 1);
            double variance = ((1 + (sums.Values[(3 * i) + 2] / present)) / 2) - (mean * mean);

            // Too small a deviation would clip most values, so a variance never counts as less than its own noise.
            double varianceNoise = sums.Deviation / present * double.Hypot(0.5, 2 * mean);
            StudyColumn column = _study.Columns[place];
            scaling.Means[place] = column.Middle() + (column.Radius() * mean);
            scaling.Deviations[place] = column.Radius() * Math.Sqrt(Math.Min(1, Math.Max(variance, varianceNoise)));
        }

        return scaling;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Write(double[] row, InputScaling scaling, Span<double> inputs)
    {
        inputs.Clear();
        int at = 0;
        foreach (int place in _features)
        {
            double value = row[place];
            if (_study.Columns[place].Levels is not null)
            {
                inputs[at + (double.IsNaN(value) ? _fills[place] : (int)value)] = 1;
            }
            else if (!double.IsNaN(value))
            {
                inputs[at] = Math.Clamp((value - scaling.Means[place]) / scaling.Deviations[place], -Limit, Limit);
            }

            at += _widths[place];
        }
    }

    public double ReadLabel(double[] row, InputScaling scaling) => _study.Columns[_label].Levels is null
        ? (_study.Columns[_label].Clamp(row[_label]) - scaling.Means[_label]) / scaling.Deviations[_label]
        : row[_label];

    public (ModelVector Tensors, ModelCard Card) Complete(ModelSpec spec, float[] parameters, InputScaling scaling)
    {
        StudyColumn label = _study.Columns[_label];
        var schema = new Schema
        {
            Columns = [.. _features.Select(place => Describe(place, scaling))],
            Label = label.Levels is { } classes
                ? new SchemaLabel(label.Name) { Classes = classes, IsYesNo = Wording.AreYesNo(classes) }
                : new SchemaLabel(label.Name) { Mean = scaling.Means[_label], Deviation = scaling.Deviations[_label] },
        };
        return (new ModelVector(spec.Shape, parameters),
            new ModelCard { Architecture = ModelArchitecture.Of(spec), Schema = schema });
    }

    private SchemaColumn Describe(int place, InputScaling scaling)
    {
        StudyColumn column = _study.Columns[place];
        if (column.Levels is not { } levels)
        {
            double mean = scaling.Means[place];
            return FittedModel.ReadingOf(column, null) with
            {
                Mean = mean, Deviation = scaling.Deviations[place], Limit = Limit, FillNumber = mean,
            };
        }

        if (Wording.AreYesNo(levels))
        {
            return FittedModel.ReadingOf(column, levels) with { FillCategory = levels[0] };
        }

        string rest = "(missing)";
        while (new CategoryIndex(levels).Of(rest) >= 0)
        {
            rest = $"({rest})";
        }

        return new SchemaColumn(column.Name, ColumnKind.Category) { Categories = [.. levels, rest], FillCategory = rest };
    }
}
