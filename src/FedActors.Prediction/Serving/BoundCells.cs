namespace FedActors.Serving;

/// <summary>Reads rows of any form through the binding of their layout.</summary>
/// <param name="model">The model's name in messages.</param>
/// <param name="listColumns">Returns the columns to read from rows with a layout.</param>
internal sealed class BoundCells<TRow>(string model, Schema schema, Func<RowLayout, string[]> listColumns)
    : RowCells<TRow>(schema)
{
    private readonly RowDescriber<TRow> _describer = new();
    private RowBinding? _binding;
    private bool _hasRow;

    /// <summary>The columns, which the first usable row since <see cref="Clear"/> has decided.</summary>
    public string[] Names { get; private set; } = [];

    public object?[] Values { get; private set; } = [];

    public override int Count => Names.Length;

    public override string? MoveTo(TRow row)
    {
        try
        {
            (RowLayout layout, object source) = _describer.Describe(row);
            if (_binding?.Layout != layout)
            {
                string[] names = _hasRow ? Names : listColumns(layout);
                _binding = new RowBinding(model, Schema, names, layout);
                (Names, Values) = (names, new object?[names.Length]);
            }

            _binding.Read(source, Values);
            _hasRow = true;
            return null;
        }
        catch (UnusableRowException error)
        {
            return error.Message.TrimEnd('.');
        }
    }

    public override void Clear()
    {
        Array.Clear(Values);
        _hasRow = false;
    }

    public override bool TryGetNumber(int cell, out double number)
    {
        bool isNumber = Values[cell] is float or double or int or long or decimal;
        number = isNumber ? Convert.ToDouble(Values[cell], CultureInfo.InvariantCulture) : double.NaN;
        return isNumber;
    }

    protected override object? GetValue(int cell) => Values[cell];
}
