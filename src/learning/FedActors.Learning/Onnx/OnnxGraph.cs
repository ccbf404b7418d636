namespace FedActors.Learning.Onnx;

/// <summary>Builds an ONNX graph. Each operator's result gets a name by which other operators refer to it.</summary>
/// <remarks>Field numbers as in onnx.proto3.</remarks>
internal sealed class OnnxGraph
{
    // Operator set 20 is the first with RegexFullMatch. ONNX runtimes have supported it since early 2024.
    private const int OperatorSet = 20, IrVersion = 9;
    private const int AttributeFloat = 1, AttributeInt = 2, AttributeText = 3, AttributeFloats = 6, AttributeInts = 7, AttributeTexts = 8;
    private const int MachineLearningSet = 3;
    private const string MachineLearning = "ai.onnx.ml";

    private readonly List<ProtoMessage> _nodes = [], _constants = [], _inputs = [], _outputs = [];
    private readonly HashSet<string> _names;
    private int _next;
    private bool _usesMachineLearning;

    /// <param name="taken">The names of the inputs and outputs, which are reserved and not used for intermediate values.</param>
    public OnnxGraph(IEnumerable<string> taken) => _names = [.. taken];

    /// <summary>Adds an input tensor with one row per example.</summary>
    public string Input(string name, OnnxType type, int columns)
    {
        _inputs.Add(Value(name, type, columns));
        return name;
    }

    /// <summary>Adds an output tensor with one row per example.</summary>
    public void Output(string name, string value, OnnxType type, int columns)
    {
        _nodes.Add(new ProtoMessage().Add(1, value).Add(2, name).Add(4, "Identity"));
        _outputs.Add(Value(name, type, columns));
    }

    public string Constant(ReadOnlySpan<float> values, params ReadOnlySpan<long> dimensions) =>
        Constant(OnnxType.Float, dimensions, ProtoMessage.BytesOf(values));

    public string Constant(ReadOnlySpan<double> values, params ReadOnlySpan<long> dimensions) =>
        Constant(OnnxType.Double, dimensions, ProtoMessage.BytesOf(values));

    public string Constant(ReadOnlySpan<long> values, params ReadOnlySpan<long> dimensions) =>
        Constant(OnnxType.Int64, dimensions, ProtoMessage.BytesOf(values));

    public string Constant(IReadOnlyList<string> values) =>
        Constant(values.Aggregate(new ProtoMessage().Add(1, values.Count).Add(2, (long)OnnxType.Text), (tensor, value) => tensor.Add(6, value)));

    /// <summary>Adds a node that applies an operator.</summary>
    /// <param name="attributes">The operator's attributes: long, float, string or long[].</param>
    /// <returns>The name of the node's first output.</returns>
    public string Node(string type, IEnumerable<string> inputs, params ReadOnlySpan<(string Name, object Value)> attributes)
    {
        var node = new ProtoMessage();
        foreach (string input in inputs)
        {
            node.Add(1, input);
        }

        string result = NewName(type);
        node.Add(2, result).Add(4, type);
        foreach ((string name, object value) in attributes)
        {
            node.Add(5, Attribute(name, value));
        }

        _nodes.Add(node);
        return result;
    }

    /// <summary>Adds a node that applies an operator from the <c>ai.onnx.ml</c> domain.</summary>
    public string MachineLearningNode(string type, IEnumerable<string> inputs, params ReadOnlySpan<(string Name, object Value)> attributes)
    {
        string result = Node(type, inputs, attributes);
        _nodes[^1].Add(7, MachineLearning);
        _usesMachineLearning = true;
        return result;
    }

    public byte[] ToFile(IReadOnlyDictionary<string, string> notes)
    {
        var graph = new ProtoMessage();
        void Add(int field, List<ProtoMessage> messages) => messages.ForEach(message => graph.Add(field, message));
        Add(1, _nodes);
        graph.Add(2, "fedactors");
        Add(5, _constants);
        Add(11, _inputs);
        Add(12, _outputs);
        using ProtoMessage model = new ProtoMessage().Add(1, IrVersion).Add(2, "FedActors").Add(7, graph).Add(8, new ProtoMessage().Add(1, "").Add(2, OperatorSet));
        if (_usesMachineLearning)
        {
            model.Add(8, new ProtoMessage().Add(1, MachineLearning).Add(2, MachineLearningSet));
        }

        foreach ((string name, string note) in notes.OrderBy(note => note.Key, StringComparer.Ordinal))
        {
            model.Add(14, new ProtoMessage().Add(1, name).Add(2, note));
        }

        return model.ToMemory().ToArray();
    }

    private static ProtoMessage Attribute(string name, object value)
    {
        ProtoMessage attribute = new ProtoMessage().Add(1, name);
        switch (value)
        {
            case float number:
                return attribute.Add(2, number).Add(20, AttributeFloat);
            case string text:
                return attribute.Add(4, text).Add(20, AttributeText);
            case long[] numbers:
                Array.ForEach(numbers, number => attribute.Add(8, number));
                return attribute.Add(20, AttributeInts);
            case float[] numbers:
                Array.ForEach(numbers, number => attribute.Add(7, number));
                return attribute.Add(20, AttributeFloats);
            case string[] texts:
                Array.ForEach(texts, text => attribute.Add(9, text));
                return attribute.Add(20, AttributeTexts);
            default:
                return attribute.Add(3, (long)value).Add(20, AttributeInt);
        }
    }

    private static ProtoMessage Value(string name, OnnxType type, int columns)
    {
        ProtoMessage shape = new ProtoMessage().Add(1, new ProtoMessage().Add(2, "rows"));
        if (columns > 0)
        {
            shape.Add(1, new ProtoMessage().Add(1, columns));
        }

        return new ProtoMessage().Add(1, name).Add(2, new ProtoMessage().Add(1, new ProtoMessage().Add(1, (long)type).Add(2, shape)));
    }

    private string Constant(OnnxType type, ReadOnlySpan<long> dimensions, byte[] values)
    {
        var tensor = new ProtoMessage();
        foreach (long size in dimensions)
        {
            tensor.Add(1, size);
        }

        return Constant(tensor.Add(2, (long)type).Add(9, values));
    }

    private string Constant(ProtoMessage tensor)
    {
        string name = NewName("constant");
        _constants.Add(tensor.Add(8, name));
        return name;
    }

    private string NewName(string kind)
    {
        string name;
        do
        {
            name = $"{kind}.{_next++}";
        }
        while (!_names.Add(name));
        return name;
    }
}

/// <summary>Element types, numbered as in TensorProto.</summary>
internal enum OnnxType
{
    Float = 1,
    Int64 = 7,
    Text = 8,
    Bool = 9,
    Double = 11,
}
