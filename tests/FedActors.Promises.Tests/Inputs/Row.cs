using System.Reflection;

namespace FedActors.Promises.Tests.Inputs;

/// <summary>One example. Its <see cref="Problem"/> says which properties are columns.</summary>
internal sealed record Row
{
    private static readonly Dictionary<string, PropertyInfo> Columns =
        typeof(Row).GetProperties().ToDictionary(each => each.Name);

    public string Pseudonym { get; init; } = "";

    public double Age { get; init; }

    public double Pressure { get; init; }

    public double Creatinine { get; init; }

    public double Bill { get; init; }

    public string Ward { get; init; } = "";

    public string Sex { get; init; } = "";

    public string Diagnosis { get; init; } = "";

    public string Remark { get; init; } = "";

    /// <summary>A number that is recorded after the label, and gives it away.</summary>
    public double Aftercare { get; init; }

    public string Shop { get; init; } = "";

    public DateOnly Day { get; init; }

    public byte[] Pixels { get; init; } = [];

    /// <summary>The label, if it is a class.</summary>
    public string Outcome { get; init; } = "";

    /// <summary>The label, if it is a number or a survival time.</summary>
    public double? Amount { get; init; }

    /// <summary>1 if the survival time has ended with the event, and 0 if it is censored.</summary>
    public int Died { get; init; }

    public static bool IsNumber(string column) => Columns[column].PropertyType == typeof(double);

    public object? Read(string column) => Columns[column].GetValue(this);
}
