using System.Numerics.Tensors;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>The levels and centring values of a model's variables, as determined in the first round.</summary>
/// <param name="Levels">
/// For each variable, the levels that have rows, with the reference level first; empty for a numeric variable.
/// </param>
/// <param name="Centres">The value subtracted from each design column, so that sums of products keep their precision.</param>
internal sealed record Coding(int[][] Levels, double[] Centres);

/// <summary>A column of a design matrix: the product of its factors, or the constant 1 if there are no factors.</summary>
/// <param name="Name">The column's name in R's notation.</param>
internal sealed record DesignColumn(string Name, string Label, IReadOnlyList<DesignFactor> Factors);

/// <summary>A numeric variable, or the indicator of one level of a category.</summary>
/// <param name="Part">The column of a spline's basis.</param>
internal readonly record struct DesignFactor(int Variable, int? Level, int Part = 0);

/// <summary>A design matrix with treatment contrasts, matching R's <c>model.matrix</c>.</summary>
internal sealed class Design(ModelFrame frame, Coding coding)
{
    public const int ColumnsMax = 300;

    public ModelFrame Frame => frame;

    public Coding Coding => coding;

    public IReadOnlyList<DesignColumn> Columns { get; } = ColumnsOf(frame, coding.Levels);

    /// <summary>The reference level of each categorical column that has a reference level, keyed by column name.</summary>
    public IReadOnlyDictionary<string, string> References => frame.Variables.Index()
        .Where(each => each.Item.Levels is not null
            && !Columns.Any(column => column.Factors.SequenceEqual([new(each.Index, coding.Levels[each.Index][0])])))
        .DistinctBy(each => each.Item.Column.Name)
        .ToDictionary(each => each.Item.Column.Name, each => each.Item.Levels![coding.Levels[each.Index][0]]);

    /// <exception cref="AnalysisException">The model has too many coefficients.</exception>
    public static List<DesignColumn> ColumnsOf(ModelFrame frame, int[][] levels)
    {
        List<DesignColumn> columns = frame is { HasIntercept: true, Time: null } ? [new("(Intercept)", "(Intercept)", [])] : [];
        bool lacksConstant = !frame.HasIntercept;
        foreach ((int index, int[] term) in frame.Terms.Index())
        {
            IEnumerable<DesignColumn> product = [new("", "", [])];
            foreach (int variable in term)
            {
                // As in R, a category's reference level is omitted from a term if an earlier term contains all of this term's
                // other variables.
                bool hasContrasts = term.Length == 1
                    || frame.Terms.Take(index).Any(earlier => term.All(each => each == variable || earlier.Contains(each)));
                if (lacksConstant && frame.Variables[variable].Levels is not null)
                {
                    (hasContrasts, lacksConstant) = (false, false);
                }

                IEnumerable<DesignColumn> before = product;
                product = PartsOf(frame.Variables[variable], variable, levels[variable], hasContrasts, term.Length == 1)
                    .SelectMany(part => before.Select(column => column.Factors.Count == 0 ? part
                        : new($"{column.Name}:{part.Name}", $"{column.Label} × {part.Label}",
                            [.. column.Factors, .. part.Factors])));
            }

            columns.AddRange(product.Take(ColumnsMax + 1));
            if (columns.Count > ColumnsMax)
            {
                throw frame.Variables[term[0]].Node.Error(
                    $"the model has more than {ColumnsMax} coefficients. Use fewer terms or levels.");
            }
        }

        return columns;
    }

    /// <summary>Returns the centred design matrix in row-major order.</summary>
    public double[] Matrix(ISiteData data) => data.Cached((typeof(Design), frame.Formula.Text, KeyOf(coding)), () =>
    {
        double[] matrix = new double[checked(data.Rows * Columns.Count)], values = new double[data.Rows];
        for (int column = 0; column < Columns.Count; column++)
        {
            Fill(data, column, 0, values);
            for (int row = 0; row < values.Length; row++)
            {
                matrix[(row * Columns.Count) + column] = values[row];
            }
        }

        return matrix;
    });

    /// <summary>
    /// Returns each row's linear predictor: the offset plus the centred columns times the coefficients. The value is NaN if the
    /// row has a level that did not occur in the fit.
    /// </summary>
    public double[] LinearPredictor(ISiteData data, IReadOnlyList<double> coefficients)
    {
        double[] sum = [.. frame.Offset(data) ?? new double[data.Rows]], values = new double[data.Rows];
        for (int column = 0; column < Columns.Count; column++)
        {
            Fill(data, column, 0, values);
            TensorPrimitives.MultiplyAdd(values, coefficients[column], sum, sum);
        }

        foreach ((int index, Variable variable) in frame.Variables.Index().Where(each => each.Item.Levels is not null))
        {
            ReadOnlySpan<double> levels = variable.Values(data);
            for (int row = 0; row < sum.Length; row++)
            {
                sum[row] = double.IsNaN(levels[row]) || !coding.Levels[index].Contains((int)levels[row]) ? double.NaN : sum[row];
            }
        }

        return sum;
    }

    /// <summary>Writes the values of one centred design column for a range of consecutive rows.</summary>
    public void Fill(ISiteData data, int column, int firstRow, Span<double> destination)
    {
        IReadOnlyList<DesignFactor> factors = Columns[column].Factors;
        if (factors is [{ Level: null } only])
        {
            ReadOnlySpan<double> values = frame.Variables[only.Variable].Values(data, only.Part)
                .Slice(firstRow, destination.Length);
            TensorPrimitives.Subtract(values, coding.Centres[column], destination);
            return;
        }

        destination.Fill(1);
        foreach ((int variable, int? level, int part) in factors)
        {
            ReadOnlySpan<double> values = frame.Variables[variable].Values(data, part).Slice(firstRow, destination.Length);
            for (int row = 0; row < values.Length; row++)
            {
                destination[row] *= level is null ? values[row] : values[row] == level ? 1 : 0;
            }
        }

        TensorPrimitives.Subtract(destination, coding.Centres[column], destination);
    }

    private static string KeyOf(Coding coding) =>
        InvariantText.Join(';', coding.Levels.Select(levels => InvariantText.Join(',', levels))
            .Append(InvariantText.Join(',', coding.Centres)));

    private static IEnumerable<DesignColumn> PartsOf(
        Variable variable, int index, int[] levels, bool hasContrasts, bool isAlone) =>
        variable.Width > 1 ? Enumerable.Range(0, variable.Width).Select(part =>
            new DesignColumn(
                $"{variable.Name}{part + 1}", $"spline of {variable.Core}, part {part + 1}", [new(index, null, part)]))
        : variable.Levels is not { } names ? [new(variable.Name, variable.Label, [new(index, null)])]
        : levels.Skip(hasContrasts ? 1 : 0).Select(level => new DesignColumn(
            variable.Name + names[level],
            !isAlone ? $"{variable.Label} ({names[level]})"
                : $"{variable.Label}: {names[level]}" + (hasContrasts ? $" vs {names[levels[0]]}" : ""),
            [new(index, level)]));
}
