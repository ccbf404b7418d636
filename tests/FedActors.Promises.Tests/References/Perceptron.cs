using System.Numerics.Tensors;

namespace FedActors.Promises.Tests.References;

/// <summary>Dense layers with ReLU between them, trained by Adam on all rows at once. One layer is a linear model.</summary>
internal sealed class Perceptron : ILearner
{
    private readonly double[][] _table;
    private readonly Unit[][] _layers;
    private int _steps;

    public Perceptron(double[][] table, int[] widths)
    {
        Random random = Draws.Start(1, "weights");
        int[] inputs = [table[0].Length, .. widths];
        _table = table;
        _layers = [.. widths.Select((width, layer) => Draws.Repeat(width, () => new Unit(inputs[layer], random)))];
    }

    public double[][] ComputeMargins(Range rows) => Array.ConvertAll(_table[rows], row => Activate(row)[^1]);

    public void Step(double[][] gradients)
    {
        foreach ((double[] row, double[] gradient) in _table.Zip(gradients))
        {
            Backpropagate(Activate(row), gradient);
        }

        _steps++;
        foreach (Unit unit in _layers.SelectMany(layer => layer))
        {
            unit.Descend(_steps);
        }
    }

    /// <summary>Returns the input of each layer, and then the margins.</summary>
    private List<double[]> Activate(double[] row)
    {
        List<double[]> values = [row];
        foreach (Unit[] layer in _layers)
        {
            double floor = layer == _layers[^1] ? double.MinValue : 0;
            values.Add(Array.ConvertAll(layer, unit => Math.Max(floor, unit.Compute(values[^1]))));
        }

        return values;
    }

    private void Backpropagate(List<double[]> values, double[] gradient)
    {
        for (int layer = _layers.Length - 1; layer >= 0; layer--)
        {
            var ofInputs = new double[values[layer].Length];
            for (int unit = 0; unit < gradient.Length; unit++)
            {
                if (layer == _layers.Length - 1 || values[layer + 1][unit] > 0)
                {
                    _layers[layer][unit].Accumulate(values[layer], gradient[unit], ofInputs);
                }
            }

            gradient = ofInputs;
        }
    }

    /// <summary>Its last weight is the bias.</summary>
    private sealed class Unit(int inputs, Random random)
    {
        private const double Rate = 0.05;

        private readonly double[] _weights = Draws.Repeat(inputs + 1, () => 0.3 * random.NextNormal() / Math.Sqrt(inputs));
        private readonly double[] _gradient = new double[inputs + 1];
        private readonly double[] _mean = new double[inputs + 1], _square = new double[inputs + 1];

        public double Compute(double[] values) => TensorPrimitives.Dot<double>(values, _weights.AsSpan(..^1)) + _weights[^1];

        public void Accumulate(double[] values, double gradient, double[] ofInputs)
        {
            _gradient[^1] += gradient;
            for (int index = 0; index < values.Length; index++)
            {
                _gradient[index] += gradient * values[index];
                ofInputs[index] += gradient * _weights[index];
            }
        }

        public void Descend(int step)
        {
            double rate = Rate * Math.Sqrt(1 - Math.Pow(0.99, step)) / (1 - Math.Pow(0.9, step));
            for (int index = 0; index < _weights.Length; index++)
            {
                // The penalty is that of a standard normal prior.
                double gradient = _gradient[index] + _weights[index];
                _mean[index] = (0.9 * _mean[index]) + (0.1 * gradient);
                _square[index] = (0.99 * _square[index]) + (0.01 * gradient * gradient);
                _weights[index] -= rate * _mean[index] / (Math.Sqrt(_square[index]) + 1e-8);
            }

            Array.Clear(_gradient);
        }
    }
}
