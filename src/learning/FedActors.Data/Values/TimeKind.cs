using System.Text.Json.Serialization;

namespace FedActors.Data.Values;

/// <summary>What the cells of a forecast's time column stand for.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TimeKind>))]
internal enum TimeKind
{
    /// <summary>Numbers in a unit of their own.</summary>
    Number,

    /// <summary>Dates or times without a zone.</summary>
    Clock,

    /// <summary>Times with an offset from UTC.</summary>
    Offset,

    /// <summary>Times that are marked as UTC.</summary>
    Utc,

    /// <summary>Days as numbers, such as 20221231.</summary>
    Day,

    /// <summary>The weeks of ISO 8601.</summary>
    Week,
    Month,
    Quarter,

    /// <summary>Years. A fraction, as in 2005.25, stands for a month.</summary>
    Year,
}
