namespace FedActors.Learning.Onnx;

/// <summary>Operations on float64[rows, columns], in which NaN is a missing value.</summary>
internal static class OnnxMath
{
    public static string Apply(this OnnxGraph graph, string type, params string[] inputs) => graph.Node(type, inputs);

    public static string Apply(this OnnxGraph graph, string type, string left, double right) =>
        graph.Node(type, [left, graph.Number(right)]);

    public static string Number(this OnnxGraph graph, double value) => graph.Row([value]);

    public static string Row(this OnnxGraph graph, double[] values) => graph.Constant(values, 1, values.Length);

    public static string Cast(this OnnxGraph graph, string values, OnnxType type) =>
        graph.Node("Cast", [values], ("to", (long)type));

    public static string Join(this OnnxGraph graph, IReadOnlyList<string> columns) =>
        columns is [var only] ? only : graph.Node("Concat", columns, ("axis", 1L));

    /// <summary>Applies an operator to the axis of the columns.</summary>
    public static string Reduce(this OnnxGraph graph, string type, string values) =>
        graph.Node(type, [values, graph.Constant([1L], 1)]);

    /// <summary>Adds from left to right.</summary>
    public static string Sum(this OnnxGraph graph, IEnumerable<string> terms) =>
        terms.Aggregate((sum, term) => graph.Apply("Add", sum, term));

    public static string IsFinite(this OnnxGraph graph, string values) =>
        graph.Apply("Less", graph.Apply("Abs", values), double.PositiveInfinity);

    /// <summary>Replaces the values for which a condition holds.</summary>
    public static string Mask(this OnnxGraph graph, string condition, string values, double replacement = double.NaN) =>
        graph.Apply("Where", condition, graph.Number(replacement), values);

    /// <summary>Unlike the operator Clip, this keeps NaN in every runtime.</summary>
    public static string Clamp(this OnnxGraph graph, string values, double min, double max) =>
        graph.Mask(graph.Apply("Less", values, min), graph.Mask(graph.Apply("Greater", values, max), values, max), min);

    /// <summary>Returns the row of a table for each index of a level. The table's last row is for a missing level.</summary>
    public static string LookUp(this OnnxGraph graph, string table, string levels)
    {
        string index = graph.Cast(graph.Apply("Where", graph.IsFinite(levels), levels, graph.Number(-1)), OnnxType.Int64);
        return graph.Apply("Gather", table, graph.Reduce("Squeeze", index));
    }

    /// <inheritdoc cref="LookUp(OnnxGraph, string, string)"/>
    public static string LookUp(this OnnxGraph graph, double[] table, string levels) =>
        graph.LookUp(graph.Constant(table, table.Length, 1), levels);
}
