using System.Globalization;

namespace FedActors.EndToEnd.Tests;

/// <summary>A made-up patient.</summary>
internal sealed record Patient(int Age, bool IsInSurgery, double Pressure, bool IsIll)
{
    /// <summary>Returns the header and the patient's row in one hospital's format.</summary>
    public (string Head, string Row) Line(string head, char separator, string yes, string no, string surgery) => (head, string.Join(separator, head.Split(separator).Select(name => name.Trim().ToLowerInvariant() switch
    {
        "age" => $"{Age}",
        "ward" => IsInSurgery ? surgery : "icu",
        "pressure" => separator == ';' ? Pressure.ToString(CultureInfo.InvariantCulture).Replace('.', ',') : Pressure.ToString(CultureInfo.InvariantCulture),
        "outcome" or "result" => IsIll ? yes : no,
        _ => $"{(Age * 7) % 12}",
    })));
}
