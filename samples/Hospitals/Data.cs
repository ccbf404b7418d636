#:property RestorePackagesWithLockFile=false
// Writes synthetic heart patients for four hospitals. As in real exports, the column order, spellings, separators and decimal
// marks differ, and some values are missing. The patients in new-patients.csv have no diagnosis yet.
using System.Globalization;

CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
var random = new Random(1);
Write("boston.csv", 900, 55, "age,sex,blood_pressure,cholesterol,chest_pain,diagnosis,treatment,months,died",
    p => $"{p.Age},{p.Sex},{p.Pressure},{p.Cholesterol},{Word(p.HasPain)},{p.Diagnosis},{p.Treatment},{p.Months},{Word(p.HasDied)}");
Write("berlin.csv", 500, 62, "Diagnosis;Chest Pain;Cholesterol;Blood Pressure;Sex;Age;Treatment;Months;Died",
    p => $"{p.Diagnosis};{Digit(p.HasPain)};{p.Cholesterol};{p.Pressure};{p.Sex};{p.Age};{p.Treatment};{p.Months};{Digit(p.HasDied)}"
        .Replace('.', ','));
Write("lyon.csv", 300, 70, "patient\tage\tsex\tdiagnosis\tchest pain\tcholesterol\tblood pressure\ttreatment\tmonths\tdied",
    p => string.Join('\t', random.Next(100000, 999999), p.Age, p.Sex[0], p.Diagnosis, p.HasPain, p.Cholesterol, p.Pressure,
        p.Treatment, p.Months, p.HasDied));
Write("osaka.csv", 400, 66, "sex,age,diagnosis,treatment,months,died,blood_pressure,chest_pain,cholesterol",
    p => string.Join(',', p.Sex, p.Age, p.Diagnosis, p.Treatment, p.Months, Digit(p.HasDied), p.Pressure, Word(p.HasPain),
        random.Next(8) == 0 ? "NA" : p.Cholesterol));
Write("new-patients.csv", 4, 60, "age,sex,blood_pressure,cholesterol,chest_pain",
    p => $"{p.Age},{p.Sex},{p.Pressure},{p.Cholesterol},{Word(p.HasPain)}");

void Write(string file, int patients, int meanAge, string header, Func<Patient, string> line) =>
    File.WriteAllLines(file, [header, .. Enumerable.Range(0, patients).Select(_ => line(Draw(meanAge)))]);

Patient Draw(int meanAge)
{
    int age = (int)Math.Clamp(meanAge + (12 * Noise()), 25, 95);
    (bool isMale, bool hasStatin) = (random.Next(2) == 0, random.Next(2) == 0);
    (double pressure, double cholesterol) = (125 + (0.3 * (age - 50)) + (15 * Noise()), 200 + (30 * Noise()));
    double risk = (0.07 * (age - 62)) + (0.04 * (pressure - 130)) + (0.015 * (cholesterol - 200)) + (isMale ? 0.5 : -0.5);
    bool isIll = random.NextDouble() < 1 / (1 + Math.Exp(-risk));

    // The true hazard ratio of a statin is 0.7. Follow-up ends after 24 to 60 months.
    double hazard = 0.008 * Math.Exp(0.04 * (age - 62)) * (isIll ? 2 : 1) * (hasStatin ? 0.7 : 1);
    (double death, double end) = (-Math.Log(1 - random.NextDouble()) / hazard, 24 + (36 * random.NextDouble()));
    return new Patient(
        age, isMale ? "male" : "female", (int)pressure, Math.Round(cholesterol, 1), random.NextDouble() < (isIll ? 0.7 : 0.2),
        isIll ? "ill" : "healthy", hasStatin ? "statin" : "placebo", Math.Ceiling(10 * Math.Min(death, end)) / 10, death < end);
}

double Noise() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());

string Word(bool value) => value ? "yes" : "no";

int Digit(bool value) => value ? 1 : 0;

internal sealed record Patient(
    int Age, string Sex, int Pressure, double Cholesterol, bool HasPain, string Diagnosis, string Treatment, double Months, bool HasDied);
