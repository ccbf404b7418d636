using System.Numerics.Tensors;
using FedActors.Learning.Models;

namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>Computes the outputs and the gradient of dense layers for one row at a time.</summary>
internal sealed class RowGradient
{
    private readonly ModelSpec _spec;
    private readonly double[] _parameters;

    // The inputs and the outputs of each layer, and the loss's slope by those outputs before their activation.
    private readonly double[][] _values, _errors;
    private readonly int[] _starts;

    /// <param name="parameters">In the order of <see cref="ModelSpec.Shape"/>.</param>
    /// <exception cref="AnalysisException">The parameters do not fit the layers.</exception>
    public RowGradient(ModelSpec spec, float[] parameters)
    {
        (_spec, _parameters) = (spec, Array.ConvertAll(parameters, value => (double)value));
        _values = [.. spec.Sizes.Select(size => new double[size])];
        _errors = [.. spec.Sizes.Select(size => new double[size])];
        _starts = new int[spec.Sizes.Count];
        for (int layer = 1; layer < _starts.Length; layer++)
        {
            _starts[layer] = _starts[layer - 1] + ((spec.Sizes[layer - 1] + 1) * spec.Sizes[layer]);
        }

        if (_starts[^1] != parameters.Length)
        {
            throw new AnalysisException("the query's parameters do not fit the model.");
        }
    }

    public double[] Inputs => _values[0];

    /// <summary>The norm of the outputs' errors in the last backpropagation.</summary>
    public double Error => _errors[^1] is [var only] ? Math.Abs(only) : TensorPrimitives.Norm<double>(_errors[^1]);

    private int Layers => _values.Length - 1;

    /// <summary>Returns the margins for <see cref="Inputs"/>. The next call overwrites them.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] Predict()
    {
        for (int layer = 0; layer < Layers; layer++)
        {
            (double[] inputs, double[] outputs) = (_values[layer], _values[layer + 1]);
            for (int unit = 0; unit < outputs.Length; unit++)
            {
                double sum = TensorPrimitives.Dot(WeightsOf(layer, unit), inputs) + _parameters[BiasesOf(layer) + unit];
                outputs[unit] = layer + 1 < Layers ? Activate(sum) : sum;
            }
        }

        return _values[^1];
    }

    /// <summary>Backpropagates the loss of the last prediction, and returns the norm of its gradient.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double Backpropagate(double label)
    {
        CompareWith(label);
        double squares = 0;
        for (int layer = Layers - 1; layer >= 0; layer--)
        {
            (double[] inputs, double[] errors) = (_values[layer], _errors[layer + 1]);
            squares += (1 + TensorPrimitives.SumOfSquares<double>(inputs)) * TensorPrimitives.SumOfSquares<double>(errors);
            for (int input = 0; layer > 0 && input < inputs.Length; input++)
            {
                double error = 0;
                for (int unit = 0; unit < errors.Length; unit++)
                {
                    error += errors[unit] * WeightsOf(layer, unit)[input];
                }

                _errors[layer][input] = error * FindSlope(inputs[input]);
            }
        }

        return Math.Sqrt(squares);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddTo(PersonContribution sum, double factor)
    {
        for (int layer = 0; layer < Layers; layer++)
        {
            (double[] inputs, double[] errors) = (_values[layer], _errors[layer + 1]);
            sum.AddScaled(BiasesOf(layer), errors, factor);
            for (int unit = 0; unit < errors.Length; unit++)
            {
                if (errors[unit] != 0)
                {
                    sum.AddScaled(_starts[layer] + (unit * inputs.Length), inputs, factor * errors[unit]);
                }
            }
        }
    }

    private ReadOnlySpan<double> WeightsOf(int layer, int unit) =>
        _parameters.AsSpan(_starts[layer] + (unit * _values[layer].Length), _values[layer].Length);

    private int BiasesOf(int layer) => _starts[layer + 1] - _values[layer + 1].Length;

    private void CompareWith(double label)
    {
        (double[] margins, double[] errors) = (_values[^1], _errors[^1]);
        if (_spec.Loss != Loss.CrossEntropy)
        {
            errors[0] = (_spec.Loss == Loss.MeanSquaredError ? margins[0] : 1 / (1 + Math.Exp(-margins[0]))) - label;
            return;
        }

        TensorPrimitives.Subtract(margins, TensorPrimitives.Max<double>(margins), errors);
        TensorPrimitives.SoftMax<double>(errors, errors);
        errors[(int)label]--;
    }

    private double Activate(double sum) => _spec.Activation switch
    {
        Activation.Relu => Math.Max(0, sum),
        Activation.Tanh => Math.Tanh(sum),
        _ => 1 / (1 + Math.Exp(-sum)),
    };

    private double FindSlope(double output) => _spec.Activation switch
    {
        Activation.Relu => output > 0 ? 1 : 0,
        Activation.Tanh => 1 - (output * output),
        _ => output * (1 - output),
    };
}
